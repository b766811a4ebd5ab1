package io.outboxcdc.it.compat;

import net.bytebuddy.description.ByteCodeElement;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.pool.TypePool;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Resolves what a class file refers to, as the JVM would on first use. It only reads class files, so optional libraries may be absent. */
final class Linkage {

    private static final int CLASS_TAG = 7;

    /** The constant pool's tags for fields, methods and interface methods. */
    private static final Set<Integer> MEMBER_TAGS = Set.of(9, 10, 11);

    /** Our own classes count, because they inherit members. */
    private static final Pattern CHECKED =
            Pattern.compile("(io/debezium|org/postgresql|org/apache/kafka|com/fasterxml|org/slf4j|io/outboxcdc)/.*");

    private final TypePool types;

    Linkage(ClassLoader loader) {
        types = TypePool.Default.WithLazyResolution.of(loader);
    }

    /** The classes and members that are missing, and the inherited abstract methods that have no implementation. */
    Set<String> unresolved(ClassReader file) {
        Set<String> unresolved = new TreeSet<>();
        char[] buffer = new char[file.getMaxStringLength()];
        for (int item = 1; item < file.getItemCount(); item++) {
            int at = file.getItem(item);
            int tag = at == 0 ? 0 : file.readByte(at - 1);
            if (tag == CLASS_TAG) {
                String name = file.readUTF8(at, buffer);
                if (CHECKED.matcher(name).matches() && hierarchy(name).isEmpty()) {
                    unresolved.add(name);
                }
            } else if (MEMBER_TAGS.contains(tag)) {
                String owner = file.readClass(at, buffer);
                int nameAndType = file.getItem(file.readUnsignedShort(at + 2));
                String member = file.readUTF8(nameAndType, buffer) + file.readUTF8(nameAndType + 2, buffer);
                if (CHECKED.matcher(owner).matches() && !hasMember(owner, member)) {
                    unresolved.add(owner + "." + member);
                }
            }
        }
        unresolved.addAll(unimplemented(hierarchy(file.getClassName())));
        return unresolved;
    }

    /** The names of the methods that override an inherited one. A name suffices, because a class may offer one form per version. */
    Set<String> overrides(ClassReader file) {
        List<TypeDescription> hierarchy = hierarchy(file.getClassName());
        Set<String> inherited =
                signatures(hierarchy.subList(1, hierarchy.size()), method -> method.isVirtual() && !method.isFinal());
        return hierarchy.get(0).getDeclaredMethods().stream()
                .filter(method -> inherited.contains(signature(method)))
                .map(MethodDescription::getName)
                .collect(Collectors.toSet());
    }

    private static Set<String> unimplemented(List<TypeDescription> hierarchy) {
        if (hierarchy.get(0).isAbstract()) {
            return Set.of();
        }
        Set<String> missing = signatures(hierarchy, MethodDescription::isAbstract);
        missing.removeAll(signatures(hierarchy, method -> !method.isAbstract()));
        return missing;
    }

    private boolean hasMember(String owner, String signature) {
        // The JVM finds Object's methods through an interface too.
        return Stream.concat(hierarchy(owner).stream(), hierarchy("java/lang/Object").stream())
                .limit(signature.startsWith("<init>") ? 1 : Long.MAX_VALUE)
                .<ByteCodeElement>flatMap(
                        type -> Stream.concat(type.getDeclaredFields().stream(), type.getDeclaredMethods().stream()))
                .filter(member -> member.isPublic() || member.isProtected() || owner.startsWith("io/outboxcdc"))
                .anyMatch(member -> signature(member).equals(signature));
    }

    /** The class and its supertypes; empty if it is missing, or a generic supertype is. */
    private List<TypeDescription> hierarchy(String name) {
        TypePool.Resolution resolution = types.describe(name.replace('/', '.'));
        if (!resolution.isResolved()) {
            return List.of();
        }
        TypeDescription type = resolution.resolve();
        List<TypeDescription> found = new ArrayList<>(List.of(type));
        try {
            Stream.concat(Stream.ofNullable(type.getSuperClass()), type.getInterfaces().stream())
                    .forEach(parent -> found.addAll(hierarchy(parent.asErasure().getName())));
            return List.copyOf(found);
        } catch (TypePool.Resolution.NoSuchTypeException _) {
            return List.of();
        }
    }

    private static Set<String> signatures(List<TypeDescription> owners, Predicate<MethodDescription> wanted) {
        return owners.stream()
                .flatMap(type -> type.getDeclaredMethods().stream())
                .filter(wanted)
                .map(Linkage::signature)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String signature(ByteCodeElement member) {
        return member.getInternalName() + member.getDescriptor();
    }
}
