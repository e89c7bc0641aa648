package dev.steppe.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.model.field.Field;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.FieldType;
import dev.steppe.model.field.Fields;
import java.util.HexFormat;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FieldsCodecTest {
    private static final FieldSet SET = new FieldSet("a sample");
    private static final Field<Boolean> IS_URGENT = SET.declare(1, FieldType.FLAG, false, 3, "hurry");
    private static final Field<Long> WEIGHT = SET.declare(2, FieldType.LONG, 7L, 5, "weigh");
    private static final Field<List<String>> NOTES = SET.declare(4, FieldType.TEXTS, List.of(), 6, "take notes");
    private static final FieldsCodec CODEC = FieldsCodec.of(SET);

    @Test
    void writesTagLengthAndValueInTheOrderOfTags() throws MalformedBytes {
        Fields fields =
                Fields.NONE.with(NOTES, List.of("é", "")).with(IS_URGENT, true).with(WEIGHT, 3L);

        assertEquals("06" + "020202" + "040206" + "080a0404c3a900", hexOf(fields));
        assertEquals(fields, CODEC.take(readerOf(hexOf(fields))));
    }

    @Test
    void omitsAFieldThatIsSetBackToItsDefault() {
        Fields fields = Fields.NONE.with(WEIGHT, 3L).with(IS_URGENT, true).with(WEIGHT, 7L);

        assertEquals(Fields.NONE.with(IS_URGENT, true), fields);
        assertEquals(7L, fields.get(WEIGHT));
        assertSame(Fields.NONE, fields.without(IS_URGENT));
        assertEquals("00", hexOf(Fields.NONE));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 63, 64, -64, -65, 8_191, 8_192, Long.MAX_VALUE, Long.MIN_VALUE})
    void knowsTheLengthOfEveryNumber(long weight) throws MalformedBytes {
        assertEquals(
                weight,
                CODEC.take(readerOf(hexOf(Fields.NONE.with(WEIGHT, weight)))).get(WEIGHT));
    }

    @ParameterizedTest
    @CsvSource({
        "04040206020202, out of order",
        "04020202020202, out of order",
        "0204020e, must be omitted",
        "0204040600, does not have its length",
        "02020204, a flag is 2 instead of 0 or 1",
        "02060200, no field of a sample has the tag 3",
        "0208027e, a count of 63"
    })
    void refusesBytesThatItDoesNotWrite(String hex, String reason) {
        String message = assertThrows(MalformedBytes.class, () -> CODEC.take(readerOf(hex)))
                .getMessage();

        assertTrue(message.contains(reason), message);
    }

    @Test
    void namesTheFirstFieldThatALevelLacks() {
        Fields fields = Fields.NONE.with(IS_URGENT, true).with(WEIGHT, 1L);

        assertSame(IS_URGENT, fields.firstAbove(2));
        assertSame(WEIGHT, fields.firstAbove(4));
        assertNull(fields.firstAbove(5));
    }

    @Test
    void refusesATagTwiceAndAFieldOfAnotherRecord() {
        Field<Boolean> foreign = new FieldSet("another sample").declare(1, FieldType.FLAG, false, 5, "differ");

        assertThrows(InvariantBroken.class, () -> SET.declare(2, FieldType.FLAG, false, 5, "repeat"));
        assertThrows(InvariantBroken.class, () -> Fields.NONE.with(WEIGHT, 1L).with(foreign, true));
    }

    private static String hexOf(Fields fields) {
        WireWriter out = new WireWriter(new ExpandableArrayBuffer());
        CODEC.put(fields, out);
        return HexFormat.of().formatHex(out.writtenSince(0));
    }

    private static WireReader readerOf(String hex) {
        UnsafeBuffer bytes = new UnsafeBuffer(HexFormat.of().parseHex(hex));
        return new WireReader(bytes).begin(bytes, 0, bytes.capacity());
    }
}
