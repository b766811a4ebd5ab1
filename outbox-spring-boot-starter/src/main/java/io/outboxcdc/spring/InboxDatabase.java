package io.outboxcdc.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.Assert;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** The data source and transaction manager of the inbox. If the application names only one, the other follows from it. */
record InboxDatabase(DataSource dataSource, PlatformTransactionManager manager) {

    private static final String DATA_SOURCE = "outbox.inbox.data-source";
    private static final String MANAGER = "outbox.inbox.transaction-manager";

    static InboxDatabase resolve(
            OutboxProperties.Inbox properties,
            ListableBeanFactory beans,
            Supplier<DataSource> defaultSource,
            Supplier<PlatformTransactionManager> defaultManager) {
        Optional<DataSource> chosen = chosenSource(properties, beans);
        DataSource source = chosen.orElseGet(defaultSource);
        PlatformTransactionManager manager = chosenManager(properties, beans)
                .or(() -> chosen.flatMap(each -> onlyManagerOf(each, beans)))
                .orElseGet(defaultManager);
        Assert.state(
                sourceOf(manager).isEmpty() || manages(manager, source),
                "The inbox's transaction manager does not manage its data source. Set " + MANAGER + " and "
                        + DATA_SOURCE + " to beans that belong together.");
        return new InboxDatabase(source, manager);
    }

    static Optional<DataSource> chosenSource(OutboxProperties.Inbox properties, ListableBeanFactory beans) {
        return named(beans, DATA_SOURCE, properties.dataSource(), DataSource.class)
                .or(() -> chosenManager(properties, beans)
                        .map(manager -> sourceOf(manager)
                                .orElseThrow(() ->
                                        new IllegalStateException(MANAGER + " is '" + properties.transactionManager()
                                                + "', which has no data source. Name a JDBC or JPA transaction manager, or also set "
                                                + DATA_SOURCE + "."))));
    }

    private static Optional<PlatformTransactionManager> chosenManager(
            OutboxProperties.Inbox properties, ListableBeanFactory beans) {
        return named(beans, MANAGER, properties.transactionManager(), PlatformTransactionManager.class);
    }

    private static <T> Optional<T> named(
            ListableBeanFactory beans, String property, @Nullable String name, Class<T> type) {
        if (name == null || name.isBlank()) {
            return Optional.empty();
        }
        String bean = name.strip();
        Assert.state(
                beans.containsBean(bean) && beans.isTypeMatch(bean, type),
                () -> property + " is '" + bean + "', but the " + type.getSimpleName() + " beans are "
                        + List.of(beans.getBeanNamesForType(type)) + ".");
        return Optional.of(beans.getBean(bean, type));
    }

    private static Optional<PlatformTransactionManager> onlyManagerOf(DataSource source, ListableBeanFactory beans) {
        List<PlatformTransactionManager> managers =
                beans.getBeansOfType(PlatformTransactionManager.class).values().stream()
                        .filter(manager -> manages(manager, source))
                        .toList();
        return managers.size() == 1 ? Optional.of(managers.get(0)) : Optional.empty();
    }

    @SuppressWarnings("ReferenceEquality") // Spring binds a connection to one instance.
    private static boolean manages(PlatformTransactionManager manager, DataSource source) {
        return sourceOf(manager).map(TransactionTracker::resourceKey).orElse(null)
                == TransactionTracker.resourceKey(source);
    }

    /** The transaction manager's data source. The JDBC, JPA and Hibernate managers share this property, but no interface for it. */
    private static Optional<DataSource> sourceOf(PlatformTransactionManager manager) {
        BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(manager);
        return properties.isReadableProperty("dataSource")
                        && properties.getPropertyValue("dataSource") instanceof DataSource source
                ? Optional.of(source)
                : Optional.empty();
    }
}
