package dev.steppe.hcl;

import dev.steppe.hcl.HclBody.Attribute;
import dev.steppe.hcl.HclBody.Block;
import dev.steppe.hcl.HclBody.Label;
import dev.steppe.text.ByteOrderMark;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses files: attributes and blocks. Files may be in UTF-8, or in UTF-16 with a byte order mark, with any line
 * breaks, and have at most {@link #MAX_BYTES}.
 */
public final class HclFile {
    /** Maximum length of a file. */
    public static final int MAX_BYTES = 1 << 20;

    private final Cursor cursor;
    private final ExpressionParser expressions;
    private final boolean isRelaxed;

    private HclFile(String text, boolean isRelaxed) {
        cursor = new Cursor(text);
        expressions = new ExpressionParser(cursor, isRelaxed);
        this.isRelaxed = isRelaxed;
    }

    /** The bytes of {@code file}. Of one that is too long, only enough for {@link #parse} to say so. */
    public static byte[] load(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(MAX_BYTES + 1);
        }
    }

    /** The content of a job file or a file of variables. */
    public static HclBody parse(byte[] file) throws HclFault {
        return new HclFile(decoded(file), false).file();
    }

    /**
     * The content of a configuration file, which may also be a JSON object. The first version of the language, in which
     * many of them are written, allows line breaks anywhere or nowhere, and names with quotes or dots. It has no
     * templates, so a text that is no constant template stays as it is written.
     */
    static HclBody parseRelaxed(byte[] file) throws HclFault {
        String text = decoded(file);
        if (isJson(file)) {
            return ofFields(JsonSyntax.parse(text));
        }
        return new HclFile(text, true).file();
    }

    /** The fields of a map as attributes. */
    static HclBody ofFields(Expression map) throws HclFault {
        if (!(map instanceof Expression.Fields object)) {
            throw new HclFault(map.place(), "A map must stand here; write { name = value }");
        }
        Map<String, Attribute> attributes = new LinkedHashMap<>();
        List<Attribute> overridden = new ArrayList<>();
        for (Expression.Field field : object.fields()) {
            Place place = field.key().place();
            if (!(field.key() instanceof Expression.Literal key && key.value() instanceof HclValue.Text name)) {
                throw new HclFault(place, "The name must be a plain text");
            }
            Attribute earlier = attributes.put(name.value(), new Attribute(name.value(), field.value(), place));
            if (earlier != null) {
                overridden.add(earlier);
            }
        }
        return new HclBody(Collections.unmodifiableMap(attributes), List.of(), map.place(), List.copyOf(overridden));
    }

    /** The fault of a body in which an attribute has replaced {@code earlier}. */
    static HclFault setTwice(HclBody body, Attribute earlier) {
        return new HclFault(
                body.attributes().getOrDefault(earlier.name(), earlier).place(),
                Excerpt.of(earlier.name()) + " is set twice; remove one of them");
    }

    /** Whether the file is a JSON object rather than HCL. */
    public static boolean isJson(byte[] file) {
        try {
            Cursor cursor = new Cursor(decoded(file));
            cursor.spanLines(true);
            cursor.skip();
            return cursor.sees("{");
        } catch (HclFault fault) {
            return false;
        }
    }

    /** The attributes of a file of variables, which may also be a JSON object. */
    public static List<Attribute> parseAssignments(byte[] file) throws HclFault {
        if (!isJson(file)) {
            HclBody body = parse(file);
            if (!body.blocks().isEmpty()) {
                throw noAssignment(body.blocks().get(0));
            }
            return List.copyOf(body.attributes().values());
        }
        return assignments(JsonSyntax.parse(decoded(file)));
    }

    /**
     * The attributes of several files of variables that follow each other in one text, in their order. Each file is in
     * HCL or JSON, and may set a name that an earlier file has set.
     */
    public static List<Attribute> parseJoinedAssignments(byte[] files) throws HclFault {
        String text = decoded(files);
        return new HclFile(text, false).joinedAssignments(text.toCharArray());
    }

    private List<Attribute> joinedAssignments(char[] text) throws HclFault {
        List<Attribute> all = new ArrayList<>();
        for (skipLines(); !cursor.isEnd(); skipLines()) {
            if (cursor.sees("{")) {
                JsonSyntax.Prefix object =
                        JsonSyntax.parseAt(text, cursor.offset(), cursor.place().line());
                all.addAll(assignments(object.value()));
                cursor.moveTo(object.endOffset());
            } else {
                Map<String, Attribute> attributes = new LinkedHashMap<>();
                List<Block> blocks = new ArrayList<>();
                item(attributes, blocks, new ArrayList<>());
                if (!blocks.isEmpty()) {
                    throw noAssignment(blocks.get(0));
                }
                all.addAll(attributes.values());
            }
            cursor.skip();
            if (!cursor.isEnd() && !cursor.sees("\n")) {
                throw cursor.fault("A new line must begin before " + cursor.shown());
            }
        }
        return all;
    }

    private static HclFault noAssignment(Block block) {
        return new HclFault(
                block.place(), "A file of variables has no blocks; write " + Excerpt.of(block.type()) + " = VALUE");
    }

    private static List<Attribute> assignments(Expression object) throws HclFault {
        HclBody fields = ofFields(object);
        if (!fields.overridden().isEmpty()) {
            throw setTwice(fields, fields.overridden().get(0));
        }
        return List.copyOf(fields.attributes().values());
    }

    /** A single expression, as it is given for a variable on the command line. */
    public static Expression parseExpression(String text) throws HclFault {
        if (text.length() > MAX_BYTES) {
            throw new HclFault(Place.START, "The value has more than " + MAX_BYTES + " characters; shorten it");
        }
        HclFile file = new HclFile(text, false);
        file.cursor.spanLines(true);
        Expression value = file.expressions.expression();
        file.cursor.skip();
        if (!file.cursor.isEnd()) {
            throw file.cursor.fault("The value goes on with " + file.cursor.shown() + " after its end; remove that");
        }
        return value;
    }

    /** The characters of a file, with {@code \n} between its lines. */
    public static String decoded(byte[] file) throws HclFault {
        if (file.length > MAX_BYTES) {
            throw new HclFault(Place.START, "The file has more than " + MAX_BYTES + " bytes; make it smaller");
        }
        ByteOrderMark mark = ByteOrderMark.of(file, file.length);
        ByteBuffer bytes = ByteBuffer.wrap(file).position(mark == null ? 0 : mark.length());
        Charset charset = mark == null ? StandardCharsets.UTF_8 : mark.charset();
        try {
            // A new decoder reports malformed bytes instead of replacing them.
            String text = charset.newDecoder().decode(bytes).toString();
            return text.replace("\r\n", "\n").replace('\r', '\n');
        } catch (CharacterCodingException e) {
            String before = new String(file, 0, bytes.position(), StandardCharsets.ISO_8859_1);
            int lineStart = before.lastIndexOf('\n') + 1;
            Place place = new Place(
                    (int) before.chars().filter(c -> c == '\n').count() + 1, bytes.position() - lineStart + 1);
            throw new HclFault(place, "The file is not " + charset + "; save it as UTF-8");
        }
    }

    private HclBody file() throws HclFault {
        HclBody body = body(Place.START);
        if (!cursor.isEnd()) {
            throw cursor.fault("The } closes nothing; remove it");
        }
        return body;
    }

    /** Attributes and blocks up to a closing brace, which stays, or to the end. */
    private HclBody body(Place place) throws HclFault {
        Map<String, Attribute> attributes = new LinkedHashMap<>();
        List<Block> blocks = new ArrayList<>();
        List<Attribute> overridden = new ArrayList<>();
        skipLines();
        while (!cursor.isEnd() && !cursor.sees("}")) {
            item(attributes, blocks, overridden);
            cursor.skip();
            boolean isEnded = cursor.isEnd() || cursor.sees("\n") || cursor.sees("}");
            if (!isEnded && !isRelaxed) {
                throw cursor.fault("A new line must begin before " + cursor.shown());
            }
            cursor.eats(",");
            skipLines();
        }
        return new HclBody(
                Collections.unmodifiableMap(attributes),
                Collections.unmodifiableList(blocks),
                place,
                List.copyOf(overridden));
    }

    private void skipLines() throws HclFault {
        cursor.spanLines(true);
        cursor.skip();
        cursor.spanLines(false);
    }

    private void skipWithinItem() throws HclFault {
        if (isRelaxed) {
            skipLines();
        } else {
            cursor.skip();
        }
    }

    private void item(Map<String, Attribute> attributes, List<Block> blocks, List<Attribute> overridden)
            throws HclFault {
        Place place = cursor.place();
        boolean isQuoted = cursor.peek() == '"';
        if (!cursor.seesIdentifier() && !isQuoted) {
            throw cursor.fault("The name of an attribute or block must stand here, not " + cursor.shown());
        }
        String name = isQuoted ? new TemplateParser(cursor, expressions).label() : expressions.name();
        if (isQuoted && !isRelaxed) {
            throw new HclFault(place, "The name of an attribute has no quotes; remove them");
        }
        skipWithinItem();
        if (cursor.eats("=") || (isRelaxed && cursor.eats(":"))) {
            Attribute earlier = attributes.get(name);
            if (earlier != null && isRelaxed) {
                overridden.add(earlier);
            } else if (earlier != null) {
                throw new HclFault(
                        place,
                        Excerpt.of(name) + " is already set on line "
                                + earlier.place().line() + "; remove one of them");
            }
            skipWithinItem();
            attributes.put(name, new Attribute(name, expressions.expression(), place));
        } else {
            blocks.add(block(name, place));
        }
    }

    private Block block(String type, Place place) throws HclFault {
        List<Label> labels = new ArrayList<>();
        while (cursor.seesIdentifier() || cursor.peek() == '"') {
            Place labelAt = cursor.place();
            String text = cursor.peek() == '"' ? new TemplateParser(cursor, expressions).label() : expressions.name();
            labels.add(new Label(text, labelAt));
            skipWithinItem();
        }
        if (!cursor.eats("{")) {
            throw cursor.fault(Excerpt.of(type) + " needs = and a value, or { and a block, not " + cursor.shown());
        }
        cursor.enter();
        HclBody body = body(place);
        if (!cursor.eats("}")) {
            throw new HclFault(place, "The block " + Excerpt.of(type) + " has no closing brace; add a }");
        }
        cursor.leave();
        return new Block(type, List.copyOf(labels), body, place);
    }
}
