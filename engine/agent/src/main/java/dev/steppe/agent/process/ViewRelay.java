package dev.steppe.agent.process;

import dev.steppe.agent.config.EventConfig;
import dev.steppe.agent.event.EventRecorder;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.server.EntryViewListener;
import dev.steppe.server.RegionServer;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the views of a server to the recorder of its events, and to the API once that follows. It can exist before the
 * server, so that the entries that are replayed at the start have their events too. Thread-safe.
 */
public final class ViewRelay implements EntryViewListener {
    private final @Nullable EventRecorder events;
    private final boolean listsOnlyPassing;
    private volatile Consumer<StateView> follower = view -> {};

    /** For a server that is yet to be opened. {@code wallClock} in Unix milliseconds. */
    public ViewRelay(String region, EventConfig config, LongSupplier wallClock) {
        this(region, config, false, wallClock);
    }

    /** See {@link RegionAccess#listsOnlyPassing}. */
    ViewRelay(String region, EventConfig config, boolean listsOnlyPassing, LongSupplier wallClock) {
        this(region, StateStore.ofEmptyLog().view(), config, listsOnlyPassing, wallClock);
    }

    private ViewRelay(
            String region, StateView first, EventConfig config, boolean listsOnlyPassing, LongSupplier wallClock) {
        this.listsOnlyPassing = listsOnlyPassing;
        long maxBytes = (long) config.bufferMb() << 20;
        events = config.isEnabled() ? new EventRecorder(region, first, maxBytes, listsOnlyPassing, wallClock) : null;
    }

    /** For a server that runs already; {@code views} registers the receiver of its views. */
    public static ViewRelay ofRunning(String region, RegionServer server, Consumer<Consumer<StateView>> views) {
        ViewRelay relay = new ViewRelay(region, server.view(), EventConfig.DEFAULT, false, System::currentTimeMillis);
        views.accept(relay::onView);
        return relay;
    }

    @Nullable
    EventRecorder events() {
        return events;
    }

    boolean listsOnlyPassing() {
        return listsOnlyPassing;
    }

    void follow(Consumer<StateView> newFollower) {
        follower = newFollower;
    }

    @Override
    public boolean needsEveryEntry() {
        return events != null;
    }

    @Override
    public void onView(StateView view) {
        follower.accept(view);
        if (events != null) {
            events.onView(view);
        }
    }
}
