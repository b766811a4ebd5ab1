package io.outboxcdc.it.compat;

import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a caller or a subclass can rely on in a type, one line each. A compatible change only adds lines. */
final class JavaSignatures {

    private JavaSignatures() {}

    static Stream<String> of(Class<?> type) {
        for (Class<?> outer = type; outer != null; outer = outer.getEnclosingClass()) {
            if (!isVisible(outer.getModifiers())) {
                return Stream.empty();
            }
        }
        List<String> facts = new ArrayList<>(List.of(type.isInterface() ? "interface" : "class"));
        if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed() && !type.isEnum()) {
            // A new abstract method breaks implementations, so the whole list is one line.
            facts.add("extendable, abstract: "
                    + Stream.of(type.getMethods())
                            .filter(method -> Modifier.isAbstract(method.getModifiers()))
                            .map(Method::getName)
                            .sorted()
                            .toList());
        }
        for (Class<?> level = type; level != null && isOurs(level); level = level.getSuperclass()) {
            Stream.concat(Stream.ofNullable(level.getGenericSuperclass()), Stream.of(level.getGenericInterfaces()))
                    .filter(parent -> !parent.equals(Object.class))
                    .forEach(parent -> facts.add("is a " + parent.getTypeName()));
        }
        visible(type.getDeclaredConstructors())
                .forEach(constructor -> facts.add(modifiers(constructor) + "new" + parameters(constructor)));
        visible(type.getDeclaredFields())
                .forEach(field -> facts.add(modifiers(field) + field.getName() + ": "
                        + field.getGenericType().getTypeName()));
        Stream.concat(visible(type.getDeclaredMethods()), visible(type.getMethods()))
                .filter(method -> !List.of("equals", "hashCode", "toString").contains(method.getName()))
                .forEach(method -> facts.add(modifiers(method) + method.getName() + parameters(method) + ": "
                        + method.getGenericReturnType().getTypeName()));
        return facts.stream()
                .map(fact -> (type.getName() + " " + fact).replaceAll("io\\.outboxcdc\\.|java\\.(lang|util)\\.", ""));
    }

    private static <T extends Member> Stream<T> visible(T[] members) {
        return Stream.of(members)
                .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
                .filter(member -> isOurs(member.getDeclaringClass()));
    }

    private static boolean isOurs(Class<?> type) {
        return type.getName().startsWith("io.outboxcdc.");
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static String modifiers(Member member) {
        String names = Modifier.toString(member.getModifiers() & (Modifier.PROTECTED | Modifier.STATIC));
        return names.isEmpty() ? "" : names + " ";
    }

    private static String parameters(Executable executable) {
        String thrown = names(executable.getGenericExceptionTypes());
        return "(" + names(executable.getGenericParameterTypes()) + (executable.isVarArgs() ? "...)" : ")")
                + (thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private static String names(Type[] types) {
        return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(", "));
    }
}
