package io.outboxcdc.boot;

import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

import javax.sql.DataSource;

class JdbcRefusalRollbackIT extends RefusalRollbackContract {

    @Override
    String[] properties() {
        return new String[] {Application.WITHOUT_JPA};
    }

    @Override
    PlatformTransactionManager newManager() {
        return new JdbcTransactionManager(context.getBean(DataSource.class));
    }
}
