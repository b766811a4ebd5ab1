package io.outboxcdc.router.internal.upstream;

import java.lang.reflect.Field;
import java.util.List;

/** A field for which its class has no accessor. */
public sealed interface PrivateField permits ConnectField, DebeziumField {

    /** The name of a class that has the field. */
    String owner();

    /** The field's name, or its names in different versions. */
    List<String> names();

    /** Whether the plugin changes the field. */
    boolean isWritten();

    default Field in(Class<?> owner) throws NoSuchFieldException {
        for (Class<?> type = owner; type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (names().contains(field.getName())) {
                    field.setAccessible(true);
                    return field;
                }
            }
        }
        throw new NoSuchFieldException(owner.getName() + "." + names().get(0));
    }

    /** Reads the field, and throws {@link IllegalStateException} if it is null. */
    default Object of(Object owner) throws ReflectiveOperationException {
        Object value = in(owner.getClass()).get(owner);
        if (value == null) {
            throw new IllegalStateException(names().get(0) + " is not set");
        }
        return value;
    }

    /** Most of the fields are final, and a JVM may refuse to write those (JEP 500). */
    default void set(Object owner, Object value) throws ReflectiveOperationException {
        if (!isWritten()) {
            throw new IllegalArgumentException(this + " is not declared as written");
        }
        Field field = in(owner.getClass());
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new ReflectiveOperationException(
                    "The JVM refuses to write the final field " + field.getName()
                            + ". Start it with --enable-final-field-mutation=ALL-UNNAMED",
                    e);
        }
    }
}
