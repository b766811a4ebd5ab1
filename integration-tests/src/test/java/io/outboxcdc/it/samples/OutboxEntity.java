package io.outboxcdc.it.samples;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import org.hibernate.annotations.Generated;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

import java.util.UUID;

/** An event as a Hibernate entity, whose id the database generates. */
@Entity
@Immutable
@Table(name = "outbox")
public class OutboxEntity {

    @Id
    @Generated
    private @Nullable UUID id;

    @Column(name = "aggregate_type")
    private String aggregateType;

    @Column(name = "aggregate_id")
    private String aggregateId;

    @JdbcTypeCode(SqlTypes.JSON)
    private String payload;

    @SuppressWarnings("NullAway.Init") // filled in by JPA
    protected OutboxEntity() {}

    public OutboxEntity(String aggregateType, String aggregateId, String payload) {
        this.aggregateType = aggregateType;
        this.aggregateId = aggregateId;
        this.payload = payload;
    }

    public @Nullable UUID id() {
        return id;
    }

    public String payload() {
        return payload;
    }
}
