package dev.steppe.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FailureTextTest {
    private static Throwable wrapped(int wrapperCount) {
        Throwable failure = new Error("root");
        for (int number = 1; number <= wrapperCount; number++) {
            failure = new Error("w" + number, failure);
        }
        return failure;
    }

    private static String briefOf(Throwable failure) {
        return new FailureText(failure).brief().replace("java.lang.Error: ", "");
    }

    @ParameterizedTest
    @CsvSource({
        "0, root",
        "3, w3; caused by w2; caused by w1; caused by root",
        "4, w4; ...; caused by w2; caused by w1; caused by root",
        "31, w31; ...; caused by w2; caused by w1; caused by root",
        "32, w32; ...; caused by w3; caused by w2; caused by w1; ..."
    })
    void marksWhereItLeavesCausesOut(int wrapperCount, String expected) {
        assertEquals(expected, briefOf(wrapped(wrapperCount)));
    }

    @Test
    void namesEachFailureOfACycleOnce() {
        Throwable inner = new Error("inner");
        Throwable outer = new Error("outer", inner);
        inner.initCause(outer);

        assertEquals("outer; caused by inner", briefOf(outer));
    }
}
