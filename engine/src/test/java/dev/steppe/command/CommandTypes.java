package dev.steppe.command;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The records of {@link Command}, without the released forms, which never get past a request. */
public final class CommandTypes {
    private CommandTypes() {}

    public static Set<Class<?>> all() {
        return recordsOf(Command.class).collect(Collectors.toSet());
    }

    private static Stream<Class<?>> recordsOf(Class<?> type) {
        return type.isRecord()
                ? Stream.of(type)
                : Stream.of(type.getPermittedSubclasses())
                        .filter(kind -> !Command.ReleasedForm.class.isAssignableFrom(kind))
                        .flatMap(CommandTypes::recordsOf);
    }
}
