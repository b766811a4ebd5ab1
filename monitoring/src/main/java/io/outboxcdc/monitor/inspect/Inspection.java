package io.outboxcdc.monitor.inspect;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.failsafe.RateLimiter;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.serve.Pages;
import io.outboxcdc.monitor.serve.View;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.service.Answer;
import io.outboxcdc.service.Daemons;
import io.outboxcdc.service.ReadOnlyServer;
import io.outboxcdc.service.Request;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Adds the routes that show ids. They need the token, and read the servers on their own thread and connections, so that they never
 * delay a sample.
 */
public final class Inspection implements ReadOnlyServer.Site, AutoCloseable {
    private static final String PREFIX = "/api/pipeline/";
    private static final Set<String> ROUTES = Set.of("letters", "holds", "findings", "event");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int MAX_WAITING = 8;
    private static final int MAX_ID_LENGTH = 1000;

    private final Configuration configuration;
    private final Pages pages;
    private final RateLimiter<Object> lists =
            RateLimiter.burstyBuilder(30, Duration.ofSeconds(10)).build();
    private final RateLimiter<Object> lookups =
            RateLimiter.burstyBuilder(12, Duration.ofMinutes(1)).build();
    private final ThreadPoolExecutor reader = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), Daemons.named("slot-monitor-inspection"));

    public Inspection(Configuration configuration, Pages pages) {
        this.configuration = configuration;
        this.pages = pages;
    }

    @Override
    public Answer at(Request request) throws IOException {
        String route = request.path().startsWith(PREFIX) ? request.path().substring(PREFIX.length()) : "";
        if (!ROUTES.contains(route)) {
            return hasToken(request) ? pages.at(request) : withoutIds(request);
        }
        if (configuration.httpToken().isEmpty()) {
            return error(403, "To list and find events here, set http.token in the monitor's configuration.");
        }
        if (!hasToken(request)) {
            return error(
                    401,
                    (request.token().isEmpty() ? "" : "The token is wrong. ")
                            + "To list and find events, enter the monitor's http.token.");
        }
        Optional<InspectedPipeline> pipeline = InspectedPipeline.find(
                configuration, pages.view().get(), request.query().getOrDefault("pipeline", ""), TIMEOUT);
        if (pipeline.isEmpty()) {
            return error(404, "The monitor has not sampled such a pipeline.");
        }
        String id = request.query().getOrDefault("id", "");
        if (route.equals("event") && (id.isBlank() || id.length() > MAX_ID_LENGTH || id.contains("\0"))) {
            return error(400, "Give an event id of up to " + MAX_ID_LENGTH + " characters.");
        }
        if (!(route.equals("event") ? lookups : lists).tryAcquirePermit()) {
            return error(429, "There are too many requests. Try again in a minute, or use outboxctl.");
        }
        String start = request.query().getOrDefault("start", "");
        PipelineLists list = new PipelineLists(pipeline.get());
        return read(() -> switch (route) {
            case "letters" -> list.letters(start);
            case "holds" -> list.holds(start);
            case "findings" -> list.findings(start);
            default -> pipeline.get().event(id);
        });
    }

    private boolean hasToken(Request request) {
        return configuration
                .httpToken()
                .filter(token -> MessageDigest.isEqual(
                        request.token().getBytes(StandardCharsets.UTF_8), token.getBytes(StandardCharsets.UTF_8)))
                .isPresent();
    }

    /** The answer and the filter must be of the same sample. */
    private Answer withoutIds(Request request) throws IOException {
        View view = pages.view().get();
        return new EventIdFilter(view.healthSample()).applyTo(pages.at(request, view, Diagnosis::withoutIds));
    }

    private Answer read(Callable<Object> query) {
        FutureTask<Object> task = new FutureTask<>(query);
        try {
            reader.execute(task);
            return json(200, task.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        } catch (RejectedExecutionException e) {
            return error(429, "The monitor is busy with other requests. Try again, or use outboxctl.");
        } catch (TimeoutException e) {
            return error(
                    504,
                    "There was no result within " + Words.duration(TIMEOUT)
                            + ". Use outboxctl, which has no such limit.");
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            String message =
                    cause instanceof SQLException sql ? SqlErrors.firstLine(sql) : String.valueOf(cause.getMessage());
            return error(
                    502,
                    configuration.secrets().stream().reduce(message, (text, secret) -> text.replace(secret, "***")));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return error(503, "The monitor is stopping.");
        } finally {
            task.cancel(true);
            reader.remove(task);
        }
    }

    private static Answer error(int status, String message) {
        return json(status, Map.of("error", message));
    }

    private static Answer json(int status, Object body) {
        return new Answer(status, "application/json", JSON.valueToTree(body).toString());
    }

    @Override
    public void close() {
        reader.shutdownNow();
    }
}
