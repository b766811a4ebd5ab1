package io.outboxcdc.it.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.outboxcdc.router.OutboxRouter;
import io.outboxcdc.router.internal.connector.task.StockTaskLink;
import io.outboxcdc.router.internal.link.TaskThread;
import io.outboxcdc.router.internal.smt.model.BoundedCache;
import io.outboxcdc.router.internal.upstream.PrivateField;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Map;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

/** Keeps the plugin's SMT, connector and binlog guard apart. */
class PluginLayersTest {

    private static final JavaClasses PLUGIN =
            new ClassFileImporter().importPath(Path.of("../smt-outbox-router/target/classes"));
    private static final String SMT = "..router.internal.smt..";

    @Test
    void eachLayerHasOnlyItsIntendedUsers() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("public")
                .definedBy("io.outboxcdc.router")
                .layer("smt")
                .definedBy(SMT)
                .layer("metrics")
                .definedBy("..router.internal.metrics")
                .layer("link")
                .definedBy("..router.internal.link")
                .layer("connector")
                .definedBy("..router.internal.connector..")
                .layer("binlog")
                .definedBy("..router.internal.binlog")
                .layer("upstream")
                .definedBy("..router.internal.upstream")
                .whereLayer("smt")
                .mayNotAccessAnyLayer()
                .whereLayer("upstream")
                .mayNotAccessAnyLayer()
                .whereLayer("metrics")
                .mayOnlyAccessLayers("smt")
                .whereLayer("link")
                .mayOnlyAccessLayers("smt")
                .whereLayer("connector")
                .mayOnlyAccessLayers("smt", "link", "upstream")
                .whereLayer("binlog")
                .mayOnlyAccessLayers("upstream")
                .check(PLUGIN);
    }

    @Test
    void theRoutingCoreDoesNoIoAndKeepsNoStaticState() {
        noClasses()
                .that()
                .resideInAPackage(SMT)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.sql..", "java.net.http..", "java.nio.file..", "..postgresql..")
                .orShould()
                .dependOnClassesThat(belongToAnyOf(Thread.class, Admin.class, Producer.class))
                .because(
                        "it also runs under other connectors and in the relay; ask through SourceCatalog or TopicCatalog")
                .check(PLUGIN);
        fields().that()
                .areDeclaredInClassesThat()
                .resideInAPackage(SMT)
                .and()
                .areStatic()
                .should()
                .beFinal()
                .check(PLUGIN);
        noClasses()
                .that()
                .resideInAPackage(SMT)
                .should()
                .callConstructorWhere(target(owner(assignableTo(Map.class).or(assignableTo(BoundedCache.class))))
                        .and(describe(
                                "in a static initializer",
                                call -> call.getOrigin().getName().equals("<clinit>"))))
                .check(PLUGIN);
    }

    @Test
    void theTransformReachesItsTaskOnlyThroughTheLink() {
        noClasses()
                .that(belongToAnyOf(OutboxRouter.class))
                .should()
                .dependOnClassesThat(
                        resideInAPackage("..router.internal.connector..").and(not(belongToAnyOf(StockTaskLink.class))))
                .check(PLUGIN);
        noClasses()
                .that(not(belongToAnyOf(TaskThread.class)))
                .should()
                .dependOnClassesThat(assignableTo(ThreadLocal.class))
                .because("whatever the SMT needs from its task belongs in TaskLink")
                .check(PLUGIN);
    }

    @Test
    void onlyOnePackageOverridesAccessChecks() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..router.internal.upstream")
                .should()
                .callMethodWhere(target(nameMatching("setAccessible|trySetAccessible|privateLookupIn")))
                .because("UpstreamFieldsIT checks only the fields in ConnectField and DebeziumField")
                .check(PLUGIN);
        noClasses()
                .that(not(belongToAnyOf(PrivateField.class)))
                .and()
                .doNotHaveSimpleName("BatchSizeField")
                .should()
                .callMethodWhere(
                        target(owner(assignableTo(Field.class))).and(target(nameMatching("set(?!Accessible).*"))))
                .because("UpstreamFieldsIT counts only the writes that PrivateField.set allows")
                .check(PLUGIN);
    }
}
