package dev.steppe.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.math.BigDecimal;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NumberTextTest {
    /** Text, value, and the decimal mark if the text shows it. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            1200; 1200;
            +7; 7;
            -7; -7;
            −7; -7;
            42.0; 42.0; .
            0,75; 0.75; ,
            .5; 0.5; .
            1,234,567; 1234567; .
            1.234.567; 1234567; ,
            1.000,5; 1000.5; ,
            1,000.5; 1000.5; .
            12000.000; 12000.000; .
            0.750; 0.750; .
            1 234 567; 1234567;
            1'234.5; 1234.5; .
            1_000; 1000;
            1e3; 1e3;
            1.2000E+04; 1.2e4; .
            1,2E+04; 1.2e4; ,
            １２; 12;
            """)
    void readsUnambiguousNumbers(String text, String value, String mark) {
        NumberText number = Objects.requireNonNull(NumberText.of(text), text);
        assertEquals(0, new BigDecimal(value).compareTo(number.value()), text + " is " + number);
        assertNull(number.grouped(), text);
        assertEquals(mark == null ? 0 : mark.charAt(0), number.decimalMark(), text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            1,234; 1.234; 1234
            12.000; 12; 12000
            -123.456; -123.456; -123456
            """)
    void returnsBothMeaningsOfSingleSeparator(String text, String fraction, String thousands) {
        NumberText number = Objects.requireNonNull(NumberText.of(text), text);
        assertEquals(0, new BigDecimal(fraction).compareTo(number.value()));
        assertEquals(new BigDecimal(thousands), number.grouped());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                ".",
                "-",
                "e5",
                "many",
                "12a",
                "5-300",
                "--5",
                "1.2.3",
                "1,23,456",
                "1,234.567,8",
                "1 2",
                "#DIV/0!",
                "NaN",
                "1e99999999999",
                "0x10"
            })
    void rejectsTextThatIsNotANumber(String text) {
        assertNull(NumberText.of(text), text);
    }
}
