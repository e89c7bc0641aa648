package dev.steppe.processes;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test class that starts our programs or real tasks. Its tests are system tests. Child processes that outlive
 * such a class are ended, also those of a test that timed out before its {@code finally}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag("system")
@ExtendWith({ClassArchive.Preparation.class, ChildReaper.class})
public @interface StartsProcesses {}
