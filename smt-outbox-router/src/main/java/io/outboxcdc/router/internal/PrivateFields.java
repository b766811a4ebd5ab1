package io.outboxcdc.router.internal;

import java.lang.reflect.Field;

/** Reaches fields of Connect and Debezium for which they have no accessor. Callers must cope with their absence. */
public final class PrivateFields {

    private PrivateFields() {}

    /** Follows a path of fields; throws {@link IllegalStateException} if one is null. */
    public static Object read(Object root, String... path) throws ReflectiveOperationException {
        Object value = root;
        for (String name : path) {
            value = field(value, name).get(value);
            if (value == null) {
                throw new IllegalStateException(name + " is not set");
            }
        }
        return value;
    }

    public static Field field(Object owner, String name) throws NoSuchFieldException {
        for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    field.setAccessible(true);
                    return field;
                }
            }
        }
        throw new NoSuchFieldException(owner.getClass().getName() + "." + name);
    }
}
