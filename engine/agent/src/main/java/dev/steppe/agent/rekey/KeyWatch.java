package dev.steppe.agent.rekey;

import dev.steppe.agent.health.Problem;
import dev.steppe.agent.identity.SigningKey;
import dev.steppe.agent.object.VariablesKeyStatus.KeyFile;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.raft.api.RaftStatus;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the key file of one server with the stored data and with the files of the other servers. On the leader it
 * encrypts again what an earlier key has encrypted, once every server has the same first key. Owned by one thread,
 * which it may block; {@link #problems} is for any thread.
 */
public final class KeyWatch {
    /** How often {@link #check} is called. */
    public static final long PERIOD_MS = 1_000;

    private static final System.Logger LOG = System.getLogger("dev.steppe");
    private static final int CHECKS_PER_SURVEY = 10;
    private static final long SURVEY_WAIT_MS = 2_000;
    /** The files differ for a moment in every rotation. */
    private static final int DIFFERENCES_TOLERATED = 2;

    private static final int BATCH_MAX_ROWS = 64;
    private static final int BATCH_MAX_BYTES = 256 << 10;
    private static final long WAIT_SECONDS = 10;

    private final KeyFiles files;
    private final Region region;
    private final VariableCipher cipher;

    private volatile List<Problem> ofData = List.of();
    private volatile List<Problem> ofServers = List.of();
    private EncryptedRows rows;
    private List<String> surveyedIds = List.of();
    private int checksUntilSurvey;
    /** How many surveys in a row have found a problem. */
    private long differenceCount;

    private @Nullable Damage damage;

    /** Rows of which none can be decrypted with {@code keyIds}; they are not tried again until something changes. */
    private record Damage(EncryptedRows rows, List<String> keyIds) {}

    /** For the server whose file is the own one of {@code files}. */
    public KeyWatch(KeyFiles files) {
        this.files = files;
        region = files.region();
        cipher = region.access().variables();
        rows = EncryptedRows.of(region.access().view(), nowMs());
    }

    private long nowMs() {
        return files.wallClock().getAsLong();
    }

    /** The result of the last check. */
    public List<Problem> problems() {
        return Stream.concat(ofData.stream(), ofServers.stream()).toList();
    }

    /** Checks the file, and encrypts what is due. */
    public void check() {
        try {
            rows = rows.next(region.access().view(), nowMs());
            KeyFile own = files.own();
            List<Problem> found = problemsOfData(own);
            if (!found.isEmpty() && !found.equals(ofData)) {
                // A server that lags, or replays its log, has rows that were encrypted again long ago.
                rows = rows.next(await(region.newestState()).view(), nowMs());
                own = files.own();
                found = problemsOfData(own);
            }
            ofData = found;
            if (own.keyIds().isEmpty()) {
                ofServers = List.of();
            } else {
                compareAndEncrypt(own);
            }
        } catch (ExecutionException | TimeoutException | OperatingFault fault) {
            LOG.log(System.Logger.Level.DEBUG, "the keys of the variables are checked again: {0}", fault.getMessage());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private List<Problem> problemsOfData(KeyFile own) {
        List<Problem> found = new ArrayList<>();
        if (!own.error().isEmpty()) {
            if (!rows.neededKeyIds().isEmpty()) {
                found.add(Problem.failure(own.error()));
            } else if (Files.exists(cipher.keys().file())) {
                found.add(Problem.warning(own.error()));
            }
            return found;
        }
        for (String id : rows.variableKeyIds()) {
            if (!own.keyIds().contains(id)) {
                found.add(Problem.failure(own.path() + " lacks the key " + id + ", which variables need: add its line"
                        + " from another server or a backup, or write those variables again"));
            }
        }
        for (SigningKey key : rows.signingKeys().toList()) {
            try {
                key.check(cipher);
            } catch (OperatingFault fault) {
                String message = String.valueOf(fault.getMessage());
                found.add(rows.isActive(key) ? Problem.failure(message) : Problem.warning(message));
            }
        }
        return found;
    }

    private void compareAndEncrypt(KeyFile own)
            throws ExecutionException, TimeoutException, InterruptedException, OperatingFault {
        boolean leads = files.isAlone() || region.access().status().role() == RaftStatus.Role.LEADER;
        List<String> earlierIds =
                own.keyIds().stream().filter(id -> !id.equals(own.first())).toList();
        if (damage != null
                && !(leads
                        && damage.keyIds().equals(own.keyIds())
                        && damage.rows().hasSameRows(rows))) {
            damage = null;
        }
        List<EncryptedRows.Rewrite> due = leads && damage == null ? rows.rewrites(earlierIds) : List.of();
        if (due.isEmpty() && differenceCount == 0 && own.keyIds().equals(surveyedIds) && --checksUntilSurvey > 0) {
            return;
        }
        checksUntilSurvey = CHECKS_PER_SURVEY;
        surveyedIds = own.keyIds();
        KeySurvey survey = await(files.survey(SURVEY_WAIT_MS));
        Optional<String> obstacle = survey.obstacleTo(own.first());
        if (!due.isEmpty() && obstacle.isEmpty()) {
            ofServers = List.of();
            damage = encrypt(due, own.first()) ? null : new Damage(rows, own.keyIds());
        }
        List<Problem> found = new ArrayList<>();
        if (!due.isEmpty() && obstacle.isPresent()) {
            found.add(Problem.warning("stored data cannot be encrypted with the new key yet: " + obstacle.get()));
        } else {
            difference(survey, own).map(Problem::warning).ifPresent(found::add);
        }
        if (damage != null) {
            found.add(Problem.warning("damaged values keep an earlier key in use: the log of this agent names them"));
        }
        differenceCount = found.isEmpty() ? 0 : differenceCount + 1;
        ofServers = differenceCount > DIFFERENCES_TOLERATED ? found : List.of();
    }

    /** A server that does not respond is no concern of this part. */
    private static Optional<String> difference(KeySurvey all, KeyFile own) {
        KeySurvey survey = new KeySurvey(new TreeMap<>(all.files()));
        survey.files().values().removeIf(file -> file.path().isEmpty());
        return survey.obstacleTo(own.first())
                .or(() -> survey.lackOfAny(survey.keyIds()))
                .map(difference -> "the key files of the servers differ: " + difference);
    }

    /** Returns false if none of the rows can be decrypted. */
    private boolean encrypt(List<EncryptedRows.Rewrite> due, String keyId)
            throws ExecutionException, TimeoutException, InterruptedException, OperatingFault {
        List<String> faults = new ArrayList<>();
        for (int next = 0; next < due.size(); ) {
            List<Write> batch = new ArrayList<>();
            for (int bytes = 0; next < due.size() && batch.size() < BATCH_MAX_ROWS && bytes < BATCH_MAX_BYTES; next++) {
                try {
                    Write write = due.get(next).with(cipher);
                    batch.add(write);
                    bytes += write.value().lengthBytes();
                } catch (OperatingFault fault) {
                    faults.add(String.valueOf(fault.getMessage()));
                }
            }
            // The batch may have a key that the other servers lack.
            if (!cipher.keys().ids().equals(surveyedIds)) {
                throw new OperatingFault("the key file has changed");
            }
            write(batch);
        }
        if (faults.size() == due.size()) {
            faults.forEach(fault -> LOG.log(System.Logger.Level.WARNING, "not encrypted again: {0}", fault));
            return false;
        }
        LOG.log(System.Logger.Level.INFO, "stored values were encrypted again, with the key {0}", keyId);
        return true;
    }

    /** A row that was written or deleted meanwhile stays so; the next check sees which key it has. */
    private void write(List<Write> batch) throws ExecutionException, TimeoutException, InterruptedException {
        while (!batch.isEmpty()) {
            Region.Attempt attempt = await(region.write(batch.toArray(Write[]::new)));
            if (attempt.isWritten()) {
                return;
            }
            batch.removeIf(write -> {
                KeyValue row = attempt.state().view().keyValue(write.key());
                return write.key().equals(attempt.failedKey()) || row == null || row.modifyIndex() != write.ifIndex();
            });
        }
    }

    private static <T> T await(CompletionStage<T> stage)
            throws ExecutionException, TimeoutException, InterruptedException {
        return stage.toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
    }
}
