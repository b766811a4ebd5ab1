-- The outbox for MySQL and MariaDB. An administrator applies it with the mysql or mariadb client, and can reapply it.
-- See docs/how-to/use-mysql.md.

DELIMITER //

-- Creating a trigger needs SUPER or log_bin_trust_function_creators=ON. So does creating a function, which therefore
-- stops the script with error 1419 before there is a table without its triggers.
CREATE FUNCTION IF NOT EXISTS outbox_needs_super_or_log_bin_trust_function_creators() RETURNS INT DETERMINISTIC RETURN 1//
DROP FUNCTION outbox_needs_super_or_log_bin_trust_function_creators//

-- With other settings, a committed row can be missing from the binlog, or be unreadable for the connector.
CREATE PROCEDURE IF NOT EXISTS outbox_check_server() SQL SECURITY INVOKER
BEGIN
    DECLARE needed TEXT DEFAULT CONCAT_WS(' ',
        IF(@@global.log_bin, NULL, 'log_bin'),
        IF(@@global.binlog_format = 'ROW', NULL, 'binlog_format=ROW'),
        IF(@@global.binlog_row_image = 'FULL', NULL, 'binlog_row_image=FULL'),
        /*M! IF(@@global.log_bin_compress, 'log_bin_compress=OFF', NULL), */
        /*!80000 IF(@@global.binlog_error_action = 'ABORT_SERVER', NULL, 'binlog_error_action=ABORT_SERVER'), */
        IF(@@global.sync_binlog = 1, NULL, 'sync_binlog=1'),
        IF(@@global.innodb_flush_log_at_trx_commit IN (1, 3), NULL, 'innodb_flush_log_at_trx_commit=1'));
    IF needed <> '' THEN
        SET needed = LEFT(CONCAT('Set the server options: ', needed), 128);
        SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = needed;
    END IF;
END//

CALL outbox_check_server()//

-- A snapshot reads rows in the order of the primary key, so that is a counter and not the id.
CREATE TABLE IF NOT EXISTS outbox (
    seq            BIGINT       NOT NULL AUTO_INCREMENT PRIMARY KEY,
    id             CHAR(36)     NOT NULL DEFAULT (UUID()),
    aggregate_type VARCHAR(236) NOT NULL, -- with "outbox.event.", Kafka's longest topic name
    aggregate_id   VARCHAR(255) NOT NULL,
    event_type     VARCHAR(255),
    payload        JSON         NOT NULL,
    headers        JSON,
    created_at     DATETIME(6)  NOT NULL DEFAULT (UTC_TIMESTAMP(6)),
    UNIQUE KEY outbox_id (id),
    KEY outbox_created_at (created_at),
    -- Below the router's max.record.bytes, because a larger event fails the task.
    CONSTRAINT outbox_event_size CHECK (LENGTH(payload) + COALESCE(LENGTH(headers), 0) <= 990000)
) ENGINE = InnoDB DEFAULT CHARSET = utf8mb4 COLLATE = utf8mb4_bin//

-- A session can override these settings, and pooled connections keep their old values after SET GLOBAL.
-- The trigger runs as the account that created it, so keep that account.
CREATE TRIGGER IF NOT EXISTS outbox_check_session BEFORE INSERT ON outbox FOR EACH ROW
BEGIN
    IF @@session.sql_log_bin = 0 OR @@session.binlog_format <> 'ROW' OR @@session.binlog_row_image <> 'FULL' THEN
        SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT =
            'The event would not be published. This session needs sql_log_bin=1, binlog_format=ROW and binlog_row_image=FULL.';
    END IF;
    -- sql_log_bin stays 1 on a server that was started without a binlog.
    IF NOT @@global.log_bin THEN
        SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'The event would not be published. Restart the server with log_bin.';
    END IF;
    -- The connector silently skips MariaDB's compressed rows.
    IF FALSE /*M! OR @@global.log_bin_compress */ THEN
        SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'The event would not be published. The server needs log_bin_compress=OFF.';
    END IF;
END//

-- The connector expects an insert in the binlog for every seq. Without a delete trigger, the server logs REPLACE as an update.
CREATE TRIGGER IF NOT EXISTS outbox_replace_inserts BEFORE DELETE ON outbox FOR EACH ROW BEGIN END//

CREATE TRIGGER IF NOT EXISTS outbox_check_update BEFORE UPDATE ON outbox FOR EACH ROW
BEGIN
    IF NEW.seq <> OLD.seq THEN
        SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'The seq of an event cannot change. Delete the row and insert it again.';
    END IF;
END//

-- No variable shows binlog-do-db and binlog-ignore-db. But under READ COMMITTED, a write cannot be logged as a
-- statement (error 1665), so it succeeds only in a database that the binlog omits.
CREATE PROCEDURE IF NOT EXISTS outbox_check_filters() SQL SECURITY INVOKER
BEGIN
    DECLARE omitted BOOLEAN DEFAULT FALSE;
    -- Where the format cannot be changed, the check is left to the connector.
    DECLARE EXIT HANDLER FOR 1227, 1231 BEGIN END;
    COMMIT;
    SET SESSION binlog_format = 'STATEMENT';
    BEGIN
        DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN END;
        SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
        START TRANSACTION;
        UPDATE outbox SET seq = 0 WHERE seq = 0;
        SET omitted = @@session.sql_log_bin;
    END;
    ROLLBACK;
    SET SESSION binlog_format = 'ROW';
    IF omitted THEN
        SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT =
            'The binlog omits this database. Remove it from binlog-ignore-db, or give it its own binlog-do-db option.';
    END IF;
END//

CALL outbox_check_filters()//

DELIMITER ;
