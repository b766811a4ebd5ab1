package io.outboxcdc.cli.schema;

import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.schema.Logins;
import io.outboxcdc.operations.schema.SchemaPlan;
import io.outboxcdc.operations.schema.SchemaUpgrade;
import io.outboxcdc.operations.schema.SchemaVersion;
import io.outboxcdc.operations.schema.SecretFiles;
import io.outboxcdc.operations.schema.SharedRoles;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Installs or upgrades the schema. */
@Command(
        name = "apply",
        description =
                "Installs or upgrades the schema, keeping its settings. Safe to interrupt, rerun and run under load.")
final class SchemaApplyCommand extends DatabaseCommand {

    @Mixin
    private SchemaArguments pipeline = new SchemaArguments();

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting from sql/README.md; repeatable.")
    private Map<String, String> settings = new TreeMap<>();

    @Option(
            names = "--only",
            paramLabel = "PART",
            description = "inbox, for a consumer, or outbox (default: as installed, or outbox).")
    private SchemaPlan.@Nullable Part only;

    @Option(
            names = "--secrets-dir",
            paramLabel = "DIR",
            description =
                    "Generate the logins' passwords, and write a private file for the workers and one for the monitor.")
    private @Nullable Path secretsFolder;

    @Option(
            names = "--set-passwords",
            description =
                    "Set each login's first password whose variable is exported, such as OUTBOX_DB_PASSWORD, and create the login if necessary.")
    private boolean setPasswords;

    @Option(names = "--replace-passwords", description = "Like --set-passwords, but also change existing passwords.")
    private boolean replacePasswords;

    @Option(names = "--writer", paramLabel = "ROLE", description = "Let this role write events; repeatable.")
    private List<String> writers = new ArrayList<>();

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "How long to retry a blocked script (default: 5m).")
    private Duration wait = Duration.ofMinutes(5);

    @Option(names = "--dry-run", description = "Check a first installation, and list the steps.")
    private boolean dryRun;

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        DatabaseAddress address = database.address();
        try (Connection connection = address.connect(Map.of("ApplicationName", "outboxctl schema"))) {
            SchemaUpgrade upgrade = new SchemaUpgrade(connection, wait, output::say);
            if (!dryRun) {
                upgrade.lock();
            }
            SchemaPlan plan = pipeline.plan(connection, settings, Optional.ofNullable(only), !writers.isEmpty());
            plan.requireNoDowngrade();
            Optional<SecretFiles> secrets = Optional.ofNullable(secretsFolder)
                    .map(folder -> new SecretFiles(folder, plan.names(), address, Invocation.environment(command)));
            Logins logins = logins(plan, address, secrets);
            new SharedRoles(connection, plan.passed()).requireOwn(plan, logins.changesRoles(connection));
            if (!replacePasswords) {
                logins.requireNoReplacement(connection);
            }
            List<String> loginSteps = logins.plan(connection);
            output.put("scripts", plan.scripts());
            if (only == null && !plan.includesOutbox()) {
                output.say("This database has only an inbox. To add an outbox, pass --only outbox.");
            }
            if (dryRun) {
                upgrade.check(plan, logins);
                SchemaReport.print(plan, _ -> true, output);
                plan.scripts().forEach(script -> output.say("Would apply " + script + " of " + SchemaVersion.BUNDLED));
                loginSteps.forEach(step -> output.say("Would " + step));
                return output.finish("dry-run", 0);
            }
            secrets.ifPresent(SecretFiles::write);
            upgrade.apply(plan, logins);
            loginSteps.forEach(step -> output.say("Done: " + step));
            SchemaReport.print(
                    SchemaPlan.read(connection, plan.names(), Map.of(), Optional.empty(), false),
                    plan::changes,
                    output);
            secrets.ifPresent(files -> output.say("Copy " + files.workersFile()
                    + " to each worker, and start the monitor with " + files.monitorsFile() + "."));
            return output.finish("applied", 0);
        } catch (SQLException e) {
            throw new OperationException(address, e, "See sql/README.md#without-a-superuser.");
        }
    }

    private Logins logins(SchemaPlan plan, DatabaseAddress address, Optional<SecretFiles> secrets) {
        boolean hasPasswords = setPasswords || replacePasswords;
        if (!plan.includesOutbox() && (hasPasswords || !writers.isEmpty())) {
            throw new UsageError(
                    "--set-passwords and --writer need an outbox. To add one to this database, pass --only outbox.");
        }
        Logins logins = new Logins(plan.names(), writers);
        if (secrets.isPresent()) {
            if (!plan.scripts().contains("40_slot.sql")) {
                throw new UsageError("--secrets-dir needs an outbox that a connector publishes.");
            }
            secrets.get().supply(logins);
        } else if (hasPasswords) {
            List<String> unset = logins.readPasswords(Invocation.environment(command), address);
            if (!unset.isEmpty()) {
                output.say("Leaving the logins of these unset variables unchanged: " + String.join(", ", unset) + ".");
            }
        }
        return logins;
    }
}
