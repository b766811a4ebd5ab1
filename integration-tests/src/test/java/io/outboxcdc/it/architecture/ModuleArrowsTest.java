package io.outboxcdc.it.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.Jdbc;
import org.apache.kafka.clients.consumer.Consumer;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

/** The rules for packages and libraries that go beyond the {@linkplain ModuleOrderTest order of the modules}. */
class ModuleArrowsTest {

    private static final JavaClasses OURS = new ClassFileImporter()
            .importPaths(MavenModule.all().stream()
                    .filter(module -> !module.topFolder().equals("integration-tests"))
                    .map(MavenModule::classes)
                    .filter(Files::isDirectory)
                    .toList());

    @Test
    void theRouterNeedsOnlyDebeziumConnectAndWhatTheWorkerBrings() {
        ArchRule rule = classes()
                .that()
                .resideInAPackage("io.outboxcdc.router..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        "io.outboxcdc.router..",
                        "io.outboxcdc.sql.internal.task..",
                        "java..",
                        "io.debezium..",
                        "org.postgresql..",
                        "org.apache.kafka..",
                        "com.fasterxml.jackson..",
                        "org.slf4j..",
                        "org.jspecify.annotations.."))
                .because("its jar is installed in Debezium's directory without further libraries");

        rule.check(OURS);
    }

    @Test
    void theCodeSharedWithThePluginNeedsOnlyTheJdk() {
        String shared = "io.outboxcdc.sql.internal.task..";
        classes()
                .that()
                .resideInAPackage(shared)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(shared, "java..", "org.jspecify.annotations.."))
                .because("it is shaded into the plugin's jar without the rest of its module")
                .check(OURS);
    }

    @Test
    void theLedgerNeedsOnlyTheJdk() {
        ArchRule rule = classes()
                .that()
                .resideInAPackage("io.outboxcdc.delivery.ledger..")
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage("io.outboxcdc.delivery.ledger..", "java..", "org.jspecify.annotations.."))
                .because("it evaluates any pipeline, regardless of its database and broker clients");

        rule.check(OURS);
    }

    @Test
    void theWriterNeedsTheJdkAndUsesWhatTheApplicationHas() {
        ArchRule rule = classes()
                .that()
                .resideInAPackage("io.outboxcdc.client.outbox..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                "io.outboxcdc.client.outbox..",
                                "io.outboxcdc.sql..",
                                "java..",
                                "com.fasterxml.uuid..",
                                "org.jspecify.annotations..")
                        .or(resideInAnyPackage("com.fasterxml.jackson..", "tools.jackson..", "io.opentelemetry..")))
                .because("every producing application inherits its dependencies");

        rule.check(OURS);
    }

    @Test
    void optionalDependenciesOfTheWriterAreTouchedByOneClassEach() {
        ArchRule rule = noClasses()
                .that()
                .resideInAPackage("io.outboxcdc.client.outbox..")
                .and()
                .doNotHaveSimpleName("JacksonJson")
                .and()
                .doNotHaveSimpleName("Jackson3Json")
                .and()
                .doNotHaveSimpleName("OpenTelemetryTraceContext")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("com.fasterxml.jackson..", "tools.jackson..", "io.opentelemetry.."))
                .because("the other classes must load without these optional libraries");

        rule.check(OURS);
    }

    @Test
    void theMaintenanceNeedsOnlyTheJdk() {
        ArchRule rule = classes()
                .that()
                .resideInAPackage("io.outboxcdc.client.upkeep..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        "io.outboxcdc.client.upkeep..",
                        "io.outboxcdc.client.internal..",
                        "io.outboxcdc.sql..",
                        "java..",
                        "org.jspecify.annotations.."))
                .because("both applications and outboxctl embed it");

        rule.check(OURS);
    }

    @Test
    void theInboxNeedsTheJdkAndItsConsumerTheKafkaClients() {
        ArchRule rule = classes()
                .that()
                .resideInAPackage("io.outboxcdc.client.inbox..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        "io.outboxcdc.client.inbox..",
                        "io.outboxcdc.client.internal..",
                        "io.outboxcdc.sql..",
                        "java..",
                        "javax.sql..",
                        "org.apache.kafka..",
                        "org.jspecify.annotations.."))
                .because("every consuming application inherits its dependencies");

        rule.check(OURS);
    }

    @Test
    void theInboxItselfLoadsWithoutTheKafkaClients() {
        ArchRule rule = noClasses()
                .that()
                .haveNameMatching(
                        "io\\.outboxcdc\\.client\\.inbox\\.(Inbox|InboxRetention|WaitingMessages|Transaction|HandlersConnection)")
                .should()
                .dependOnClassesThat(resideInAnyPackage("org.apache.kafka.."))
                .because("applications with their own consumer loop may not have the Kafka clients");

        rule.check(OURS);
    }

    @Test
    void theMonitorLoadsNeitherThePluginNorDebeziumNorConnect() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.outboxcdc.monitor..",
                        "io.outboxcdc.health..",
                        "io.outboxcdc.delivery..",
                        "io.outboxcdc.pipeline..")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("io.outboxcdc.router..", "io.debezium..", "org.apache.kafka.connect.."))
                .because("it also monitors pipelines that do not use this plugin")
                .check(OURS);
    }

    @Test
    void onlyTheMonitorsRecoveryUsesOperationsOrItsLogin() {
        noClasses()
                .that()
                .resideInAnyPackage("io.outboxcdc.monitor..", "io.outboxcdc.health..")
                .and()
                .resideOutsideOfPackage("io.outboxcdc.monitor.recovery")
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.outboxcdc.operations.."))
                .orShould()
                .callMethod(Configuration.class, "recoveries")
                .because("sampling and the pages must be unable to change a slot")
                .check(OURS);
    }

    @Test
    void onlyTheLibrariesAndThePluginHaveInternalPackages() {
        classes()
                .that()
                .resideInAPackage("..internal..")
                .should()
                .resideInAnyPackage(
                        "io.outboxcdc.sql..", "io.outboxcdc.client..", "io.outboxcdc.spring..", "io.outboxcdc.router..")
                .because("no other module has an API")
                .check(OURS);
    }

    @Test
    void theMonitorUsesOnlyTheClientsMaintenancePackage() {
        ArchRule rule = noClasses()
                .that()
                .resideInAPackage("io.outboxcdc.monitor..")
                .and()
                .doNotHaveSimpleName("UpkeepSchedule")
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.outboxcdc.client.."))
                .because("the monitor needs the client only to run maintenance");

        rule.check(OURS);
    }

    @Test
    void theMonitorsJudgementNeedsOnlyTheJdk() {
        ArchRule rule = classes()
                .that()
                .resideInAnyPackage("io.outboxcdc.pipeline.connect.offset..", "io.outboxcdc.health.state..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        "io.outboxcdc.health.state..",
                        "io.outboxcdc.pipeline..",
                        "io.outboxcdc.sql..",
                        "java..",
                        "org.jspecify.annotations.."));

        rule.check(OURS);
    }

    @Test
    void theRelayKnowsTheRouterTheServiceAndNoOtherModule() {
        ArchRule rule = noClasses()
                .that()
                .resideInAPackage("io.outboxcdc.relay..")
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.outboxcdc.client..", "io.outboxcdc.pipeline.."))
                .because("it is a standalone program that publishes the router's records");

        rule.check(OURS);
    }

    @Test
    void noModuleDependsOnTheRelay() {
        ArchRule rule = noClasses()
                .that()
                .resideOutsideOfPackage("io.outboxcdc.relay..")
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.outboxcdc.relay.."))
                .because("a pipeline with a connector must not need the relay");

        rule.check(OURS);
    }

    @Test
    void theRelaysDecisionLogicNeedsOnlyTheJdk() {
        ArchRule rule = classes()
                .that()
                .resideInAPackage("io.outboxcdc.relay.core..")
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage("io.outboxcdc.relay.core..", "java..", "org.jspecify.annotations.."));

        rule.check(OURS);
    }

    @Test
    void theStackKnowsNeitherTheRouterNorDebeziumNorTheClient() {
        ArchRule rule = noClasses()
                .that()
                .resideInAPackage("io.outboxcdc.stack..")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("io.outboxcdc.router..", "io.outboxcdc.client..", "io.debezium.."))
                .because("the worker loads them from its plugin path, as it does for users");

        rule.check(OURS);
    }

    @Test
    void packagesFormNoCycle() {
        slices().matching("io.outboxcdc.(**)").should().beFreeOfCycles().check(OURS);
    }

    @Test
    void commandPackagesDoNotImportEachOther() {
        slices().matching("io.outboxcdc.cli.(*)..")
                .should()
                .notDependOnEachOther()
                .ignoreDependency(alwaysTrue(), resideInAnyPackage("..cli.arguments", "..cli.console", "..cli.report"))
                .because("shared logic belongs in the module operations")
                .check(OURS);
    }

    @Test
    void commandsRunNoSqlAndConsumeNoTopic() {
        noClasses()
                .that()
                .resideInAPackage("io.outboxcdc.cli..")
                .should()
                .dependOnClassesThat(assignableTo(Statement.class)
                        .or(assignableTo(Consumer.class))
                        .or(belongToAnyOf(ResultSet.class, Sql.class, Jdbc.class)))
                .orShould()
                .callMethodWhere(target(owner(assignableTo(Connection.class))).and(not(target(name("close")))))
                .because("commands only parse, prompt and print")
                .check(OURS);
    }

    @Test
    void noTaskRunsInTheCommonPool() {
        noClasses()
                .should()
                .callMethod(CompletableFuture.class, "supplyAsync", Supplier.class)
                .orShould()
                .callMethod(CompletableFuture.class, "runAsync", Runnable.class)
                .because("on two cores it has one thread, on which HTTP responses and the exits of processes also wait")
                .check(OURS);
    }
}
