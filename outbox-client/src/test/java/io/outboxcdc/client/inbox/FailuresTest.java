package io.outboxcdc.client.inbox;

import org.junit.jupiter.api.Test;

import java.sql.SQLException;

import static org.assertj.core.api.Assertions.assertThat;

class FailuresTest {

    @Test
    void aMissingInboxOrPrivilegeIsReportedWithItsFix() {
        assertThat(Failures.remedy(new SQLException("relation \"public.inbox\" does not exist", "42P01")))
                .contains("sql/70_inbox.sql");
        assertThat(Failures.remedy(new SQLException("permission denied for table inbox", "42501")))
                .contains("SELECT, INSERT, UPDATE and DELETE");
        assertThat(Failures.remedy(new SQLException("Connection refused"))).isEmpty();
        assertThat(Failures.remedy(new IllegalStateException("pool is closed"))).isEmpty();
    }
}
