package dev.steppe.region;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.region.RegionMessage.Change;
import dev.steppe.region.RegionMessage.Progress;
import dev.steppe.region.RegionMessage.Pull;
import dev.steppe.region.RegionMessage.Pulled;
import dev.steppe.region.RegionMessage.RequestId;
import dev.steppe.region.RegionMessage.Revocation;
import java.util.ArrayList;
import java.util.List;

/** The fields of a {@link RegionMessage.PullMessage} after its id, for {@link RegionMessageCodec}. */
final class PullCodec {
    private PullCodec() {}

    static void write(Pull pull, WireWriter writer) {
        writer.i64(pull.afterIndex()).text(pull.afterKey()).i64(pull.hash());
        writer.var(pull.revocations().size());
        pull.revocations()
                .forEach(revocation -> writer.text(revocation.accessorId()).text(revocation.revokerId()));
        Progress progress = pull.progress();
        if (progress != null) {
            writer.i64(progress.epoch()).i64(progress.index()).flag(progress.isDiverged());
            writer.texts(progress.withheld());
        }
    }

    static void write(Pulled pulled, WireWriter writer) {
        writer.text(pulled.refusal()).text(pulled.history()).flag(pulled.hasMore());
        writer.var(pulled.changes().size());
        pulled.changes()
                .forEach(change -> writer.i64(change.index()).text(change.key()).text(change.value()));
    }

    static Pull readPull(RequestId id, WireReader reader, boolean hasProgress) throws MalformedBytes {
        long afterIndex = reader.i64();
        String afterKey = reader.text();
        long hash = reader.i64();
        List<Revocation> revocations = new ArrayList<>();
        for (int left = reader.count(2); left > 0; left--) {
            revocations.add(new Revocation(reader.text(), reader.text()));
        }
        Progress progress =
                hasProgress ? new Progress(reader.i64(), reader.i64(), reader.flag(), reader.texts()) : null;
        return new Pull(id, afterIndex, afterKey, hash, revocations, progress);
    }

    static Pulled readPulled(RequestId id, WireReader reader) throws MalformedBytes {
        String refusal = reader.text();
        String history = reader.text();
        boolean hasMore = reader.flag();
        List<Change> changes = new ArrayList<>();
        for (int left = reader.count(Long.BYTES); left > 0; left--) {
            changes.add(new Change(reader.i64(), reader.text(), reader.text()));
        }
        return new Pulled(id, refusal, history, hasMore, changes);
    }
}
