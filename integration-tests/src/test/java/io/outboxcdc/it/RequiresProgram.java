package io.outboxcdc.it;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

import java.io.File;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Skips a test when a program is not on the PATH. With {@code CI=true} the test fails instead. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(RequiresProgram.Condition.class)
public @interface RequiresProgram {

    String[] value();

    /** False for programs that CI does not install. The test is then skipped there too. */
    boolean installedInCi() default true;

    final class Condition implements ExecutionCondition {

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            Optional<RequiresProgram> annotation =
                    AnnotationSupport.findAnnotation(context.getElement(), RequiresProgram.class);
            List<String> missing = annotation.stream()
                    .flatMap(required -> Stream.of(required.value()))
                    .filter(program -> !isInstalled(program))
                    .toList();
            if (missing.isEmpty()) {
                return ConditionEvaluationResult.enabled("All required programs are installed");
            }
            String reason = "Not on the PATH: " + String.join(", ", missing);
            if ("true".equals(System.getenv("CI")) && annotation.orElseThrow().installedInCi()) {
                throw new IllegalStateException(reason + ". Install it in .ci/install.");
            }
            return ConditionEvaluationResult.disabled(reason);
        }

        private static boolean isInstalled(String program) {
            return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                    .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
        }
    }
}
