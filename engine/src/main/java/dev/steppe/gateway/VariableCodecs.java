package dev.steppe.gateway;

import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.ValueCodec;
import dev.steppe.codec.ValueWriter;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.gateway.GatewayMessage.ChangedVariables;
import dev.steppe.gateway.GatewayMessage.ReadTaskVariable;
import dev.steppe.gateway.GatewayMessage.ReadVariables;
import dev.steppe.gateway.GatewayMessage.Variable;
import dev.steppe.gateway.GatewayMessage.Variables;
import dev.steppe.gateway.GatewayMessage.VariablesMark;
import dev.steppe.gateway.GatewayMessage.WatchVariables;
import dev.steppe.model.placement.AllocationId;
import java.util.List;

/**
 * The fields of the messages about variables, for {@link GatewayCodec}. A request without paths has a kind of its own,
 * which older builds read. Stateless.
 */
final class VariableCodecs {
    static final int READ_TASK_VARIABLE = 72;

    static final ValueCodec<List<Variable>> VARIABLES = ValueCodec.<Variable>of(
                    (variable, out) -> BasicCodecs.OPAQUE.put(variable.items(), out.text(variable.path())),
                    in -> new Variable(in.text(), BasicCodecs.OPAQUE.take(in)))
            .rows();

    static final ValueCodec<List<VariablesMark>> MARKS = ValueCodec.<VariablesMark>of(
                    (mark, out) -> put(mark.allocation(), out).i64(mark.mark()),
                    in -> new VariablesMark(allocation(in), in.i64()))
            .rows();

    private static final ValueCodec<List<VariablesMark>> MARKS_WITH_PATHS = ValueCodec.<VariablesMark>of(
                    (mark, out) -> BasicCodecs.TEXTS.put(
                            mark.paths(), put(mark.allocation(), out).i64(mark.mark())),
                    in -> new VariablesMark(allocation(in), in.i64(), BasicCodecs.TEXTS.take(in)))
            .rows();

    private VariableCodecs() {}

    /** Writes the kind and the fields of a message about variables; returns false for any other message. */
    static boolean put(GatewayMessage message, WireWriter out) {
        long requestId = message.requestId();
        switch (message) {
            case ReadVariables read
            when read.paths().isEmpty() ->
                put(read.allocation(), out.u8(GatewayCodec.READ_VARIABLES).i64(requestId));
            case ReadVariables read -> {
                put(
                        read.allocation(),
                        out.u8(GatewayCodec.READ_VARIABLES_WITH_PATHS).i64(requestId));
                BasicCodecs.TEXTS.put(read.paths(), out);
            }
            case ReadTaskVariable read ->
                put(read.allocation(), out.u8(READ_TASK_VARIABLE).i64(requestId))
                        .text(read.task())
                        .text(read.path());
            case WatchVariables watch -> {
                boolean hasPaths =
                        watch.known().stream().anyMatch(mark -> !mark.paths().isEmpty());
                out.u8(hasPaths ? GatewayCodec.WATCH_VARIABLES_WITH_PATHS : GatewayCodec.WATCH_VARIABLES);
                (hasPaths ? MARKS_WITH_PATHS : MARKS)
                        .put(watch.known(), out.i64(requestId).text(watch.nodeId()));
            }
            case Variables found ->
                VARIABLES.put(found.variables(), out.u8(GatewayCodec.VARIABLES).i64(requestId));
            case ChangedVariables changed ->
                MARKS.put(
                        changed.changed(),
                        out.u8(GatewayCodec.CHANGED_VARIABLES).i64(requestId));
            case null, default -> {
                return false;
            }
        }
        return true;
    }

    static ReadVariables read(long requestId, boolean hasPaths, WireReader in) throws MalformedBytes {
        return new ReadVariables(requestId, allocation(in), hasPaths ? BasicCodecs.TEXTS.take(in) : List.of());
    }

    static ReadTaskVariable readOfTask(long requestId, WireReader in) throws MalformedBytes {
        return new ReadTaskVariable(requestId, allocation(in), in.text(), in.text());
    }

    static WatchVariables watch(long requestId, boolean hasPaths, WireReader in) throws MalformedBytes {
        return new WatchVariables(requestId, in.text(), (hasPaths ? MARKS_WITH_PATHS : MARKS).take(in));
    }

    private static ValueWriter put(AllocationId id, ValueWriter out) {
        return out.i64(id.term()).i64(id.sequence());
    }

    private static AllocationId allocation(WireReader in) throws MalformedBytes {
        return new AllocationId(in.i64(), in.i64());
    }
}
