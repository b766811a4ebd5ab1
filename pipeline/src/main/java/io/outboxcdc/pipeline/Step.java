package io.outboxcdc.pipeline;

import io.outboxcdc.sql.internal.task.ShellCommand;

/** One step of a {@link Problem}'s remedy. A command or statement is a value of its own, so that it can be copied unchanged. */
public sealed interface Step {

    /** The step as part of a paragraph. */
    String text();

    record Run(ShellCommand command) implements Step {
        @Override
        public String text() {
            return "Run " + command + ".";
        }
    }

    /** {@code sql} is one or more complete statements, each with its semicolon. */
    record Execute(String sql) implements Step {
        @Override
        public String text() {
            return sql;
        }
    }

    /** {@code text} is one or more complete sentences. */
    record Advice(String text) implements Step {}
}
