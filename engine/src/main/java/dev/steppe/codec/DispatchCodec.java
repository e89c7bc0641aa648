package dev.steppe.codec;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import java.util.ArrayList;
import java.util.List;

/** The binary form of a dispatch. The time of each child is relative to that of the child before. Stateless. */
final class DispatchCodec {
    /** The code of the dispatch's {@code RareCommand}. */
    static final int CODE = 100;

    /** Written in place of the number of children if the command is not a batch. */
    private static final int REQUEST = -1;

    private static final FieldsCodec FIELDS = FieldsCodec.of(ChildRequest.FIELDS);

    private DispatchCodec() {}

    static void put(Command.Dispatch command, ValueWriter out) {
        out.var(command.isBatch() ? command.items().size() : REQUEST);
        long beforeMs = 0;
        for (ChildRequest item : command.items()) {
            BasicCodecs.JOB_KEY.put(item.parent(), out);
            BasicCodecs.TEXT_MAP.put(item.meta(), out);
            BasicCodecs.OPAQUE.put(item.payload(), out);
            FIELDS.put(item.fields(), out.var(item.submitTimeMs() - beforeMs));
            beforeMs = item.submitTimeMs();
        }
    }

    static Command.Dispatch take(WireReader in) throws MalformedBytes {
        int startOffset = in.offset();
        boolean isBatch = in.var() != REQUEST;
        int count = isBatch ? in.moveTo(startOffset).count(8) : 1;
        List<ChildRequest> items = new ArrayList<>(count);
        long beforeMs = 0;
        for (int i = 0; i < count; i++) {
            ChildRequest item = new ChildRequest(
                    BasicCodecs.JOB_KEY.take(in),
                    BasicCodecs.TEXT_MAP.take(in),
                    BasicCodecs.OPAQUE.take(in),
                    beforeMs + in.var(),
                    FIELDS.take(in));
            items.add(item);
            beforeMs = item.submitTimeMs();
        }
        return new Command.Dispatch(items, isBatch);
    }
}
