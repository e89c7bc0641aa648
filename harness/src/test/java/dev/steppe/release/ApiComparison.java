package dev.steppe.release;

import dev.steppe.base.Internal;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiParameter;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtConstructor;
import javassist.CtField;
import javassist.CtMember;
import javassist.CtMethod;
import javassist.Modifier;
import javassist.NotFoundException;

/** Lets japicmp compare the types that a release promises with those of this build, for linking and for compiling. */
final class ApiComparison {
    private static final List<String> CLASS_PATH =
            List.of(System.getProperty("java.class.path").split(File.pathSeparator));

    private final SortedSet<String> breaks = new TreeSet<>();

    private ApiComparison() {}

    /** One line for each change that breaks a program of the release; {@code present} has the classes of this build. */
    static SortedSet<String> breaks(Release release, ClassPool present) throws Exception {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(release.classPath().stream().map(Path::toString).toList());
        options.setNewClassPath(CLASS_PATH);
        JarArchiveComparator comparator = new JarArchiveComparator(options);
        ClassPool released = new ClassPool();
        released.appendClassPath(release.jar().toString());
        Set<String> promised = release.promisedTypes();

        ApiComparison comparison = new ApiComparison();
        comparator
                .compare(
                        archive(promised, released, ApiComparison::isPromised),
                        archive(promised, present, ApiComparison::isOffered))
                .forEach(comparison::add);
        return comparison.breaks;
    }

    /**
     * Only these types, since japicmp would read all 29,000 files of the program, and only the wanted members: it
     * reports a removed constructor that was never public, but overlooks a public field that has become private.
     */
    private static JApiCmpArchive archive(Set<String> types, ClassPool classes, Predicate<CtMember> isWanted)
            throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes)) {
            jar.setLevel(0);
            for (String name : types) {
                CtClass type = classes.getOrNull(name);
                if (type != null) {
                    retain(type, isWanted);
                    jar.putNextEntry(new JarEntry(name.replace('.', '/') + ".class"));
                    jar.write(type.toBytecode());
                }
            }
        }
        return new JApiCmpArchive(bytes.toByteArray(), "", "api.jar");
    }

    private void add(JApiClass type) {
        String name = type.getFullyQualifiedName();
        add(name, type);
        add(name + " extends", type.getSuperclass());
        type.getInterfaces().forEach(parent -> add(name + " implements " + parent.getFullyQualifiedName(), parent));
        type.getFields().forEach(field -> add(name + "#" + field.getName(), field));
        type.getConstructors().forEach(constructor -> addBehavior(name, constructor));
        type.getMethods()
                .forEach(method -> add(addBehavior(name + "#" + method.getName(), method), method.getReturnType()));
    }

    /** Returns the name with the parameters. */
    private String addBehavior(String name, JApiBehavior behavior) {
        String place = behavior.getParameters().stream()
                .map(JApiParameter::getType)
                .collect(Collectors.joining(", ", name + "(", ")"));
        add(place, behavior);
        behavior.getParameters().forEach(parameter -> add(place, parameter));
        return place;
    }

    private static void retain(CtClass type, Predicate<CtMember> isWanted) throws NotFoundException {
        for (CtField field : type.getDeclaredFields()) {
            if (!isWanted.test(field)) {
                type.removeField(field);
            }
        }
        for (CtConstructor constructor : type.getDeclaredConstructors()) {
            if (!isWanted.test(constructor)) {
                type.removeConstructor(constructor);
            }
        }
        for (CtMethod method : type.getDeclaredMethods()) {
            if (!isWanted.test(method)) {
                type.removeMethod(method);
            }
        }
    }

    private static boolean isOffered(CtMember member) {
        return Modifier.isPublic(member.getModifiers()) || Modifier.isProtected(member.getModifiers());
    }

    /** An abstract method binds those who implement it, even if it is internal. */
    private static boolean isPromised(CtMember member) {
        return isOffered(member)
                && (!member.hasAnnotation(Internal.class) || Modifier.isAbstract(member.getModifiers()))
                && !Release.namesUnusableType(member.getSignature());
    }

    private void add(String place, JApiCompatibility changes) {
        for (JApiCompatibilityChange change : changes.getCompatibilityChanges()) {
            if (!change.isBinaryCompatible() || !change.isSourceCompatible()) {
                breaks.add(place + ": " + change.getType());
            }
        }
    }
}
