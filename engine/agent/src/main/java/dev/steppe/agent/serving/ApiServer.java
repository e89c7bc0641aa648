package dev.steppe.agent.serving;

import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;
import static dev.steppe.agent.http.HttpStatus.METHOD_NOT_ALLOWED;
import static dev.steppe.agent.http.HttpStatus.OK;
import static dev.steppe.agent.serving.ApiWorkers.compute;

import dev.steppe.agent.audit.AuditTrail;
import dev.steppe.agent.health.HealthSources;
import dev.steppe.agent.health.Problem;
import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.Forwarder;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpTls;
import dev.steppe.agent.http.LoopbackGuard;
import dev.steppe.agent.http.OpenConnections;
import dev.steppe.agent.http.Provenance;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.Readiness;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.http.VertxHttpServer;
import dev.steppe.agent.metrics.HttpMetrics;
import dev.steppe.agent.metrics.WarmUpMeter;
import dev.steppe.agent.rekey.KeyFiles;
import dev.steppe.agent.rekey.KeyWatch;
import dev.steppe.agent.routes.ApiOptions;
import dev.steppe.agent.routes.ApiRoutes;
import dev.steppe.agent.routes.EventStreams;
import dev.steppe.agent.routes.IdentityServices;
import dev.steppe.agent.routes.UnservedRoutes;
import dev.steppe.agent.routes.job.SubmissionRule;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.InputCheck;
import dev.steppe.agent.routing.ReadDispatcher;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Endpoint;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.RouteTable;
import dev.steppe.agent.state.ArchivingServers;
import dev.steppe.agent.state.BlockingQueries;
import dev.steppe.agent.state.FeedExecutor;
import dev.steppe.agent.state.ReadBarrier;
import dev.steppe.agent.state.ReadBarrier.ReadIndex;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.RegionFeed;
import dev.steppe.agent.state.Regions;
import dev.steppe.agent.state.ResponseCache;
import dev.steppe.agent.state.ServerAddresses;
import dev.steppe.agent.state.StatePoller;
import dev.steppe.agent.tls.CertificateWatch;
import dev.steppe.agent.tls.ClientCertificates;
import dev.steppe.agent.ui.UiHandler;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.provider.TaskApi;
import dev.steppe.download.ResponseStream;
import dev.steppe.gateway.Predecessor;
import dev.steppe.jobspec.JobRequest;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.acl.Rights;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP API of the regions of one process, each on a port of its own; every port reaches every region. Requests
 * about tasks on other machines, and those for regions elsewhere, are forwarded. Requests are read by event loops and
 * answered by {@link ApiWorkers}; the files of tasks have threads of their own. Thread-safe.
 */
public final class ApiServer implements AutoCloseable {
    private static final int FILE_THREADS = 4;
    private static final int HELD_MAX = 20_000;
    private static final long STOP_WAIT_MAX_MS = 5_000;

    /** Enough for a file or a long list. Short, since a followed log uses it up. */
    private static final long STREAM_WAIT_MAX_MS = 1_000;

    private static final long PROBLEM_LOG_SECONDS = 5;

    private final FeedExecutor feeds = new FeedExecutor();
    private final FeedExecutor files = new FeedExecutor("api-files", FILE_THREADS);
    private final FeedExecutor catalogs = new FeedExecutor("api-catalog", 1);
    private final FeedExecutor changes = new FeedExecutor("api-changes", 1);
    private final FeedExecutor events = new FeedExecutor("api-events", 1);
    private final FeedExecutor keys = new FeedExecutor("api-keys", 1);
    private final ApiWorkers workers = new ApiWorkers(Runtime.getRuntime().availableProcessors());
    private final Vertx loops = VertxHttpServer.loops();
    private final @Nullable HttpTls tls;
    private final Forwarder forwarder;
    private final Forwarding forwarding;
    private final StatePoller poller = new StatePoller(feeds);
    private final ConsistencyCheck consistency = new ConsistencyCheck(poller);
    private final RepeatedWrites repeatedWrites;
    private final ReadDispatcher reads;
    private final Regions regions;
    private final RouteTable routes;
    private final OpenConnections connections;
    private final CertificateWatch certificates;
    private final HealthSources health = new HealthSources();
    private final WarmUpMeter warmUp = new WarmUpMeter();
    private final IdentityServices identities;
    private final TokenCheck tokens;
    private final @Nullable AuditTrail audit;
    private final ClientCertificateCheck certificateCheck;
    private final UiHandler ui;
    private final Map<String, VertxHttpServer> servers = new TreeMap<>();

    /** Follows the regions; nothing listens yet. {@code wallClock} in Unix milliseconds. */
    public ApiServer(List<RegionAccess> accesses, LongSupplier wallClock) {
        this(accesses, wallClock, ApiOptions.DEFAULT);
    }

    /** The same with limits, TLS, ACLs and their settings. */
    public ApiServer(List<RegionAccess> accesses, LongSupplier wallClock, ApiOptions options) {
        tls = options.tls() == null
                ? null
                : new HttpTls(options.tls(), options.clientCertificates(), options.certificates()::onRequestFailure);
        certificateCheck = new ClientCertificateCheck(options.clientCertificates());
        certificates = options.certificates();
        if (!certificates.terms().isEmpty()) {
            health.add(HealthSources.CERTIFICATES, certificates::problems);
        }
        ui = new UiHandler(options.ui(), wallClock);
        connections = new OpenConnections(options.connectionsMax(), options.connectionsPerAddressMax());
        forwarder = Forwarder.start(loops, tls);
        forwarding = new Forwarding(
                forwarder, tls != null && options.clientCertificates() == ClientCertificates.OF_OPERATORS);
        repeatedWrites = new RepeatedWrites(wallClock, poller);
        reads = new ReadDispatcher((exchanges, work) -> compute(workers.reads(), exchanges, work), workers.scans());
        AtomicInteger freeReads = new AtomicInteger(HELD_MAX);
        List<Region> followed = new ArrayList<>();
        for (RegionAccess access : accesses) {
            BlockingQueries blockingQueries = new BlockingQueries(feeds, freeReads, reads::wake);
            RegionFeed feed = new RegionFeed(access, feeds, wallClock, blockingQueries);
            access.connectCatalog(feed.serveCatalog(catalogs));
            access.onViews(feed::onView);
            feed.catchUp();
            followed.add(new Region(
                    access,
                    feed,
                    new ReadBarrier(access, feed),
                    blockingQueries,
                    new ResponseCache(),
                    workers.writes()));
        }
        identities = new IdentityServices(followed, options.identities(), wallClock, feeds);
        tokens = new TokenCheck(options.acl(), followed, identities, wallClock, feeds);
        regions = new Regions(followed, forwarder, tls != null);
        for (Region region : followed) {
            if (region.access().isServer()) {
                repeat(new ArchivingServers(region)::publish, ServerAddresses.PERIOD_SECONDS);
                repeat(new ServerAddresses(region)::publish, ServerAddresses.PERIOD_SECONDS);
                watchKeys(region, wallClock);
                ScheduledFuture<?> _ = feeds.scheduleWithFixedDelay(
                        () -> checkCurrent(region), 0, ReadBarrier.TICK_MS, TimeUnit.MILLISECONDS);
            }
        }
        HttpMetrics http = new HttpMetrics(connections, workers::waitingCount, () -> HELD_MAX - freeReads.get());
        routes = ApiRoutes.table(
                regions,
                EventStreams.startAll(regions, changes, events),
                new ApiRoutes.Threads(feeds, files),
                wallClock,
                options,
                new ApiRoutes.Monitoring(http, health, warmUp),
                identities);
        audit = options.audit() == null ? null : new AuditTrail(options.audit(), routes, tokens::rights);
        repeat(this::warn, PROBLEM_LOG_SECONDS);
    }

    private void repeat(Runnable task, long periodSeconds) {
        var _ = feeds.scheduleWithFixedDelay(task, 0, periodSeconds, TimeUnit.SECONDS);
    }

    private void watchKeys(Region region, LongSupplier wallClock) {
        KeyWatch watch = new KeyWatch(new KeyFiles(region, regions, wallClock));
        health.addOfServer(region.name(), "keys", watch::problems);
        ScheduledFuture<?> _ = keys.scheduleWithFixedDelay(watch::check, 0, KeyWatch.PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    private static void checkCurrent(Region region) {
        region.barrier().tick();
        if (!region.barrier().isCurrent()) {
            region.blockingQueries().onNotCurrent();
        }
    }

    /** Whether every server of this process knows a leader, and is current. */
    public boolean isCurrent() {
        return regions.names().stream()
                .map(regions::named)
                .allMatch(region -> !region.access().isServer() || isCurrent(region));
    }

    private static boolean isCurrent(Region region) {
        return region.barrier().knowsLeader() && region.barrier().isCurrent();
    }

    private void warn() {
        for (Problem problem : health.dueForLog(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()))) {
            System.getLogger("dev.steppe").log(System.Logger.Level.WARNING, "{0}", problem.message());
        }
    }

    /** Serves {@code region} on the port, or on any free one if that is 0. Returns the address, without a path. */
    public String listen(String region, int port) throws OperatingFault {
        return listen(region, VertxHttpServer.HOST, port);
    }

    /** The same on another address of this machine; beyond loopback only with TLS. */
    public String listen(String region, String host, int port) throws OperatingFault {
        Region own = regions.named(region);
        VertxHttpServer server = VertxHttpServer.listen(
                loops,
                new VertxHttpServer.Binding(host, port, JobRequest.BODY_MAX_BYTES),
                tls,
                connections,
                (request, exchange) -> serve(own, request, exchange));
        servers.put(region, server);
        return (tls == null ? "http://" : "https://") + host + ":" + server.port();
    }

    /** Serves {@code region} on a new Unix socket, without TLS, until this is closed. */
    public void listen(String region, Path socket) throws IOException {
        Region own = regions.named(region);
        TaskApi.Listener _ = VertxHttpServer.listen(
                loops,
                socket,
                JobRequest.BODY_MAX_BYTES,
                connections,
                (request, exchange) -> serve(own, request, exchange));
    }

    private void serve(Region own, Request request, Exchange exchange) {
        if (Readiness.isProbe(request)) { // Not behind the workers: a busy agent is not a silent one.
            exchange.respond(readiness(own).response());
        } else if (UiHandler.serves(request.path())) {
            compute(workers.reads(), List.of(exchange), () -> servePage(own, request, exchange));
        } else {
            serveFromCache(own, request, own.barrier().readIndex(), exchange);
        }
    }

    /** What the metrics show about the warm-up of this process. */
    public WarmUpMeter warmUp() {
        return warmUp;
    }

    /** Serves {@code region} on the sockets of tasks. */
    public TaskApi taskApi(String region) {
        Region own = regions.named(region);
        TaskRequests admission = new TaskRequests(
                own,
                tokens,
                tls != null,
                certificateCheck.setting(),
                (request, exchange) -> enqueue(own, request, own.barrier().readIndex(), exchange));
        return socket -> VertxHttpServer.listen(loops, socket, JobRequest.BODY_MAX_BYTES, connections, admission);
    }

    private Readiness readiness(Region own) {
        if (!own.access().isServer()) {
            return new Readiness(false, 0);
        }
        return new Readiness(!isCurrent(own), repeatedWrites.offerTimeMs(own));
    }

    /** Requests the data of an ended allocation from the agent of its node. Blocks. */
    public ResponseStream snapshot(String region, Predecessor source) throws IOException {
        String path = ApiPaths.snapshotPath(new PublicIds(region).text(source.id()));
        Destination node = Destination.node(region, source.nodeId(), Destination.ANY_CLIENT, source.address());
        try {
            return forwarder.download(node, path);
        } catch (IllegalStateException | RejectedExecutionException closed) {
            // The client ends after the API. Any other exception would make it start the tasks without their data.
            throw new IOException("this agent is shutting down", closed);
        }
    }

    /** Finishes the writes that have begun, and ends every connection, blocking query and thread. */
    @Override
    public void close() {
        regions.names().forEach(name -> regions.named(name).access().releaseWorkers());
        connections.drain().await(STOP_WAIT_MAX_MS, STREAM_WAIT_MAX_MS);
        servers.values().forEach(HttpServer::close);
        VertxHttpServer.close(loops);
        identities.close();
        workers.close();
        List.of(files, catalogs, changes, events, keys, feeds).forEach(ThreadPools::stop);
    }

    private void servePage(Region own, Request request, Exchange exchange) {
        try {
            requireAllowed(request);
            exchange.respond(ui.respond(request, own.name(), exchange.knownEntityTags()));
        } catch (RuntimeException fault) {
            exchange.respond(Responses.refusal(fault));
        }
    }

    /** A browser shows its certificate for the requests of any page, so only the agent's own page may send some. */
    private boolean isAllowed(Request request) {
        String origin = request.origin();
        return tls == null
                ? LoopbackGuard.isAllowed(request)
                : origin == null || origin.equalsIgnoreCase("https://" + request.host());
    }

    private void requireAllowed(Request request) {
        if (!isAllowed(request)) {
            throw new RequestRefused(
                    FORBIDDEN,
                    tls == null
                            ? "only programs on this machine may use this address"
                            : "web pages of other origins may not use this address");
        }
    }

    /** A cached response needs no worker, even if the leader must confirm it first. All else is enqueued. */
    private void serveFromCache(Region own, Request request, ReadIndex readIndex, Exchange exchange) {
        ReadBarrier barrier = own.barrier();
        boolean isOpen = barrier.isOpen(readIndex);
        Rights rights = tokens.rights(own, request.secret());
        Response known = isAllowed(request) && certificateCheck.admits(request, rights)
                ? ReadDispatcher.known(own, request, rights, readIndex)
                : null;
        if (known != null && isOpen) {
            exchange.respond(known);
        } else if (known == null || !isCurrent(own)) {
            enqueue(own, request, readIndex, exchange);
        } else {
            barrier.pass().thenAccept(isConfirmed -> {
                if (isConfirmed) {
                    serveFromCache(
                            own, request, new ReadIndex(own.feed().state().raftIndex(), true), exchange);
                } else {
                    exchange.respond(Responses.refusal(barrier.refusal()));
                }
            });
        }
    }

    private void enqueue(Region own, Request request, ReadIndex readIndex, Exchange exchange) {
        compute(workers.of(request), List.of(exchange), () -> auditAndHandle(own, request, readIndex, exchange));
    }

    private void auditAndHandle(Region own, Request request, ReadIndex readIndex, Exchange exchange) {
        if (audit == null) {
            handle(own, request, readIndex, exchange);
        } else {
            audit.admit(
                    own, request, exchange, workers.of(request), audited -> handle(own, request, readIndex, audited));
        }
    }

    private void handle(Region own, Request request, ReadIndex ownIndex, Exchange exchange) {
        try {
            requireAllowed(request);
            RouteTable.Match match = routes.find(request.method(), request.path());
            Route route = match.route();
            if (route == null) {
                exchange.respond(
                        match.isKnown()
                                ? Response.text(METHOD_NOT_ALLOWED, "Invalid method")
                                : UnservedRoutes.response(request.path()));
                return;
            }
            if (route.endpoint() instanceof Route.Unserved) {
                exchange.respond(UnservedRoutes.response(route));
                return;
            }
            InputCheck.Passed passed =
                    InputCheck.of(route, match.parameters(), Query.of(request.query()), request.body());
            Query query = Forwarding.withoutFilledInRegion(own, match, passed.query());
            String region = query.text("region");
            if (!own.access().isServer() && !Forwarding.staysOnClient(own, match, query, request)) {
                forwarding.toServers(own, route, query, request, exchange);
                return;
            } else if (!region.isEmpty() && !regions.has(region)) {
                forwardUnchecked(region, own, route, request, exchange);
                return;
            }
            Region target = region.isEmpty() ? own : regions.named(region);
            Call call = new Call(
                    target,
                    regions,
                    match.parameters(),
                    query,
                    request.body(),
                    route.inputs(),
                    passed.options(),
                    tokens.caller(route, target, request, exchange));
            String jobRegion = route.rule() instanceof SubmissionRule rule ? rule.remoteRegion(call) : "";
            if (!jobRegion.isEmpty()) {
                forwardUnchecked(jobRegion, own, route, request, exchange);
                return;
            }
            ReadIndex readIndex = target.name().equals(own.name())
                    ? ownIndex
                    : target.barrier().readIndex();
            Routed routed = new Routed(route, call, passed.warnings(), request, exchange, readIndex);
            after(consistency.onArrival(route, call, readIndex), routed, exchange, this::lookUpToken);
        } catch (RuntimeException | StackOverflowError fault) {
            exchange.respond(Responses.refusal(fault));
        }
    }

    /** The other region checks the token. An unchecked caller must not write to the log here, not even a receipt. */
    private void forwardUnchecked(String region, Region own, Route route, Request request, Exchange exchange) {
        if (RepeatedWrites.mayBeRepeated(route, request)) {
            exchange.respond(Provenance.noReceipt());
        } else {
            forwarding.to(regions.destination(region), own, route, request, exchange);
        }
    }

    /** A request for a region of this process; {@code sender} is the exchange with which it arrived. */
    private record Routed(
            Route route, Call call, List<String> warnings, Request request, Exchange sender, ReadIndex readIndex) {
        /** The token may have been created or deleted while the request waited. */
        Routed resumed(ReadIndex newIndex) {
            return new Routed(route, call.withCurrentRights(), warnings, request, sender, newIndex);
        }
    }

    /** Runs {@code step} on a worker after {@code wait}, or at once if that is null. */
    private void after(
            @Nullable CompletionStage<ReadIndex> wait,
            Routed routed,
            Exchange exchange,
            BiConsumer<Routed, Exchange> step) {
        if (wait == null) {
            step.accept(routed, exchange);
            return;
        }
        wait.whenComplete((readIndex, refusal) -> compute(workers.of(routed.request()), List.of(exchange), () -> {
            try {
                if (refusal == null) {
                    step.accept(routed.resumed(readIndex), exchange);
                } else {
                    exchange.respond(Responses.refusal(refusal));
                }
            } catch (RuntimeException | StackOverflowError fault) {
                exchange.respond(Responses.refusal(fault));
            }
        }));
    }

    private void lookUpToken(Routed routed, Exchange exchange) {
        CompletionStage<Void> lookUp = tokens.lookUp(routed.route(), routed.call(), routed.request());
        after(lookUp == null ? null : lookUp.thenApply(_ -> routed.readIndex()), routed, exchange, this::admitOrRetry);
    }

    /** A refusal that is thrown here precedes any proposal, so the request can be served again. */
    private void admitOrRetry(Routed routed, Exchange exchange) {
        boolean isCurrent = routed.call().region().barrier().isOpen(routed.readIndex());
        try {
            admit(routed, exchange);
        } catch (RequestRefused refused) {
            CompletionStage<ReadIndex> wait = isCurrent && !Region.isNoLeader(refused)
                    ? null
                    : consistency.onRefusal(routed.route(), routed.call(), routed.readIndex(), refused);
            if (wait == null) {
                throw refused;
            }
            after(wait, routed, exchange, this::admit);
        }
    }

    private void admit(Routed routed, Exchange exchange) {
        Route route = routed.route();
        Call call = routed.call();
        certificateCheck.require(routed.request(), call.rights());
        call.authorize(call.region().access().view());
        Exchange guarded = tokens.guard(route, call, exchange);
        if (RepeatedWrites.mayBeRepeated(route, routed.request())) {
            repeatedWrites.once(call, routed.request(), guarded, collector -> serveClaimed(routed, collector));
        } else if (route.path().equals(ApiPaths.EVENTS) && !call.query().flag("stale")) {
            serve(routed, new CurrentStreamGuard(guarded, call.region().barrier(), feeds));
        } else {
            serve(routed, guarded);
        }
    }

    /** The entry of the claim has made the state current, and a refusal belongs in the receipt. */
    private void serveClaimed(Routed routed, Exchange collector) {
        try {
            serve(routed, collector);
        } catch (RuntimeException | StackOverflowError fault) {
            collector.respond(Responses.refusal(fault));
        }
    }

    private void serve(Routed routed, Exchange exchange) {
        try {
            Forwarding.requireHere(routed.route(), routed.call());
            respond(routed, exchange);
        } catch (ServedElsewhere elsewhere) {
            forward(elsewhere, routed, exchange);
        }
    }

    private void forward(ServedElsewhere elsewhere, Routed routed, Exchange exchange) {
        forwarding.to(elsewhere.destination(), routed.call().region(), routed.route(), routed.request(), exchange);
    }

    private void respond(Routed routed, Exchange exchange) {
        Endpoint endpoint = routed.route().endpoint();
        Call call = routed.call();
        if (endpoint instanceof Route.Read read) {
            reads.respond(read, call, routed.request(), routed.readIndex(), exchange);
        } else if (endpoint instanceof Route.Report report) {
            exchange.respond(Responses.json(OK, report.report().apply(call), call.query(), Map.of()));
        } else if (endpoint instanceof Route.Whole whole) {
            exchange.respond(whole.response().apply(call));
        } else if (endpoint instanceof Route.Later later) {
            later.response()
                    .apply(call)
                    .whenComplete(
                            (response, fault) -> exchange.respond(fault == null ? response : Responses.refusal(fault)));
        } else if (endpoint instanceof Route.Fetch fetch) {
            respond(fetch.fetch().apply(call).thenApply(body -> new Written(0, body)), routed, exchange);
        } else if (endpoint instanceof Route.Write write) {
            respond(write.write().apply(call), routed, exchange);
        } else if (endpoint instanceof Route.Streaming streaming) {
            streaming.start().begin(call, exchange);
        } else if (endpoint instanceof Route.Bulk bulk) {
            Region region = call.region();
            new BulkRequest(
                            routed.request(),
                            bulk.path(),
                            routed.sender(),
                            workers.writes(),
                            (part, collector) -> auditAndHandle(
                                    region, part, region.barrier().readIndex(), collector))
                    .serve(call)
                    .whenComplete(
                            (response, fault) -> exchange.respond(fault == null ? response : Responses.refusal(fault)));
        }
    }

    /** A route may learn only from a read that another agent has to serve the request. */
    private void respond(CompletionStage<Written> outcome, Routed routed, Exchange exchange) {
        outcome.whenComplete((written, fault) -> {
            if (fault == null) {
                exchange.respond(Responses.written(written, routed.call().query(), routed.warnings()));
            } else if (fault.getCause() instanceof ServedElsewhere elsewhere) {
                forward(elsewhere, routed, exchange);
            } else {
                exchange.respond(Responses.refusal(fault));
            }
        });
    }
}
