package io.outboxcdc.boot;

import io.outboxcdc.spring.AggregateEvent;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import jakarta.persistence.Transient;
import org.springframework.data.domain.AbstractAggregateRoot;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.data.repository.CrudRepository;

/** An aggregate with neither a version column nor a lock of its own. */
@Entity
class Account extends AbstractAggregateRoot<Account> {

    static final String TABLE = "CREATE TABLE account (id int PRIMARY KEY, name text)";

    @AggregateEvent(aggregateType = "account", aggregateId = "id")
    record Renamed(int id, String name) {}

    interface Accounts extends CrudRepository<Account, Integer> {}

    @EnableJpaRepositories(considerNestedRepositories = true)
    static class Repositories {}

    @Id
    int id;

    String name = "";

    @Transient
    Runnable afterInsert = () -> {};

    Account() {}

    Account(int id) {
        this.id = id;
    }

    Account rename(String newName) {
        name = newName;
        return andEvent(new Renamed(id, newName));
    }

    @PostPersist
    void inserted() {
        afterInsert.run();
    }
}
