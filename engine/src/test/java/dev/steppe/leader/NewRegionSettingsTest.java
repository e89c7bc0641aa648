package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.server.ServerFixture;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NewRegionSettingsTest {
    private static final Command RESERVATION =
            new Command.WriteKeyValues(List.of(QueueSettings.OF_REGION.put("", ReservationConfig.DEFAULT, 0)));
    private static final Command STRICT =
            new Command.WriteKeyValues(List.of(Tables.STRICT_TEMPLATES.put("", Opaque.NONE, 0)));

    private static final QueuePolicy SMALL_FIRST =
            QueuePolicy.builder().smallFirst(Duration.ofHours(1)).build();

    private final ManualLog log = new ManualLog(0);
    private final NewRegionSettings settings = new NewRegionSettings(log.proposals);

    @Test
    void storesBothSettingsOfANewRegionOnceItsLevelAllows() {
        settings.presetStrictTemplates();
        settings.lead(log.view(), 1);
        assertEquals(List.of(), log.open());

        assertEquals(2, settings.doWork(log.view(), 2));
        assertEquals(0, settings.doWork(log.view(), 2));

        assertEquals(List.of(RESERVATION, STRICT), log.open());
    }

    @Test
    void storesTheConfiguredTimeLimitsOnceItsLevelAllows() {
        TimeLimitPolicy limits = TimeLimitPolicy.ofMillis(1_000, 2_000);
        log.write(new Command.RaiseLevel(1));
        settings.preset(limits);
        settings.lead(log.view(), 4);
        assertEquals(List.of(), log.open());

        assertEquals(1, settings.doWork(log.view(), 5));
        assertEquals(0, settings.doWork(log.view(), 5));
        assertEquals(
                List.of(new Command.WriteKeyValues(List.of(TimeLimitSettings.OF_REGION.put("", limits, 0)))),
                log.open());
    }

    @Test
    void storesNoRuleForTemplatesOnAServerWithoutVariables() {
        settings.lead(log.view(), 2);

        assertEquals(List.of(RESERVATION), log.open());
    }

    @ParameterizedTest
    @ValueSource(strings = {"level", "node", "job"})
    void leavesAnOlderRegionAsItIs(String trace) {
        switch (trace) {
            case "level" -> log.write(new Command.RaiseLevel(1));
            case "node" -> log.register("n1");
            default -> log.submit(ServerFixture.job(JobKey.of("web"), 1));
        }
        settings.presetStrictTemplates();

        settings.lead(log.view(), 4);
        assertEquals(List.of(), log.open());

        settings.preset(ReservationConfig.DEFAULT);
        settings.lead(log.view(), 2);
        assertEquals(List.of(RESERVATION), log.open());
    }

    @Test
    void storesTheReservationAndThePolicyInOneEntry() {
        settings.preset(ReservationConfig.OFF);
        settings.lead(log.view(), 4);

        assertEquals(
                List.of(new Command.WriteKeyValues(List.of(
                        QueueSettings.OF_REGION.put("", ReservationConfig.OFF, 0),
                        QueueSettings.POLICY.put("", QueuePolicy.DEFAULT, 0)))),
                log.open());
    }

    @Test
    void givesNoPolicyToARegionThatBeganBelowItsLevel() {
        settings.lead(log.view(), 3);
        settings.doWork(log.view(), 4);

        assertEquals(List.of(RESERVATION), log.open());
    }

    @Test
    void storesAPresetPolicyInAnOlderRegionOnceItsLevelAllows() {
        log.write(new Command.RaiseLevel(3));
        settings.preset(SMALL_FIRST);
        settings.lead(log.view(), 3);
        assertEquals(List.of(), log.open());

        settings.doWork(log.view(), 4);
        settings.doWork(log.view(), 4);

        assertEquals(
                List.of(new Command.WriteKeyValues(List.of(QueueSettings.POLICY.put("", SMALL_FIRST, 0)))), log.open());
    }

    @Test
    void leavesAnOlderRegionThatIsRestoredIntoANewOneAsItIs() {
        settings.lead(log.view(), 4);
        log.write(new Command.RaiseLevel(4));
        log.commit();
        settings.doWork(log.view(), 4);

        settings.lead(ManualLog.withNode(4).view(), 4);

        assertEquals(List.of(), log.open());
    }

    @Test
    void aStoredPolicyHasNoEffectBelowItsLevel() {
        log.write(new Command.RaiseLevel(3));
        log.write(QueueSettings.POLICY.put("", SMALL_FIRST, 0));
        assertEquals(QueuePolicy.NONE, QueueSettings.of(log.view()).policy());

        log.write(new Command.RaiseLevel(4));
        assertEquals(SMALL_FIRST, QueueSettings.of(log.view()).policy());
    }

    @Test
    void proposesAgainInEachTermUntilTheRowsAreStored() {
        settings.presetStrictTemplates();
        settings.lead(log.view(), 2);
        log.loseTrack();
        log.loseTrack();
        log.write(new Command.RaiseLevel(2));

        settings.lead(log.view(), 2);
        assertEquals(List.of(RESERVATION, STRICT), log.commit());

        settings.lead(log.view(), 2);
        assertEquals(List.of(), log.open());
    }
}
