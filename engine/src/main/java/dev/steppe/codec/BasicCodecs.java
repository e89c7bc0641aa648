package dev.steppe.codec;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.SortedMap;

/** Codecs of basic values: strings, numbers, resources and ids. */
public final class BasicCodecs {
    static final ValueCodec<String> TEXT = ValueCodec.of((value, out) -> out.text(value), WireReader::text);
    /** A list of texts. */
    public static final ValueCodec<List<String>> TEXTS = TEXT.rows();
    /** Texts by name. */
    public static final ValueCodec<SortedMap<String, String>> TEXT_MAP = TEXT.byName();

    static final ValueCodec<Integer> NUMBER = ValueCodec.of((value, out) -> out.var(value), WireReader::number);
    static final ValueCodec<Boolean> FLAG = ValueCodec.of((value, out) -> out.flag(value), WireReader::flag);

    public static final ValueCodec<Opaque> OPAQUE =
            ValueCodec.of((value, out) -> out.bytes(value.bytes()), in -> Opaque.of(in.bytes()));

    public static final ValueCodec<JobKey> JOB_KEY =
            ValueCodec.of((key, out) -> out.text(key.namespace()).text(key.id()), in -> {
                String namespace = in.text();
                String id = in.text();
                if (namespace.isEmpty() || id.isEmpty()) {
                    throw new MalformedBytes("a job key lacks its namespace or id, before byte " + in.offset());
                }
                return new JobKey(namespace, id);
            });

    public static final ValueCodec<AllocationId> ALLOCATION_ID = ValueCodec.of(
            (id, out) -> out.var(id.term()).var(id.sequence()), in -> new AllocationId(in.var(), in.var()));

    public static final ValueCodec<Resources> RESOURCES = ValueCodec.of(
            (amount, out) -> out.var(amount.cpuMhz()).var(amount.memoryMb()).var(amount.diskMb()), in -> {
                int cpuMhz = in.number();
                int memoryMb = in.number();
                int diskMb = in.number();
                if (cpuMhz < 0 || memoryMb < 0 || diskMb < 0) {
                    throw new MalformedBytes("resources are negative, before byte " + in.offset());
                }
                return new Resources(cpuMhz, memoryMb, diskMb);
            });

    private BasicCodecs() {}
}
