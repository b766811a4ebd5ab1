package io.outboxcdc.pipeline;

import java.util.Optional;
import java.util.function.Function;

/** A value that was read, or the reason why it is unknown. */
public sealed interface Reading<T> {

    record Known<T>(T answer) implements Reading<T> {}

    /** The reason contains no payload or secret. If a server failed, {@code failure} has its cause and its steps apart. */
    record Unknown<T>(String why, Optional<Problem> failure) implements Reading<T> {}

    static <T> Reading<T> known(T value) {
        return new Known<>(value);
    }

    static <T> Reading<T> unknown(String reason) {
        return new Unknown<>(reason, Optional.empty());
    }

    static <T> Reading<T> failed(Problem failure) {
        return new Unknown<>(failure.message(), Optional.of(failure));
    }

    /** The classified failure of the server, if that is why the value is unknown. */
    default Optional<Problem> problem() {
        return this instanceof Unknown<T> unknown ? unknown.failure() : Optional.empty();
    }

    default Optional<T> value() {
        return this instanceof Known<T> known ? Optional.of(known.answer()) : Optional.empty();
    }

    default Optional<String> reason() {
        return this instanceof Unknown<T> unknown ? Optional.of(unknown.why()) : Optional.empty();
    }

    default <R> Reading<R> map(Function<? super T, ? extends R> inner) {
        return flatMap(answer -> new Known<R>(inner.apply(answer)));
    }

    default <R> Reading<R> flatMap(Function<? super T, Reading<R>> inner) {
        return switch (this) {
            case Known<T>(T answer) -> inner.apply(answer);
            case Unknown<T>(String why, Optional<Problem> failure) -> new Unknown<>(why, failure);
        };
    }
}
