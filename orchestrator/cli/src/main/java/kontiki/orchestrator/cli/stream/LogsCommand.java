package kontiki.orchestrator.cli.stream;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.cli.DataLoss;
import kontiki.base.cli.DataLoss.LastBackup;
import kontiki.base.platform.Platform;
import kontiki.base.platform.Terminal;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.EmptyAsAbsent;
import kontiki.orchestrator.cli.GoDurationConverter;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.logs.LogOrigin;
import kontiki.orchestrator.logs.LogQuery;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl logs}: prints or searches container logs. */
@Command(
    name = "logs",
    description = "Print the logs of a container, or search the logs of many pods.",
    footer = {
      "",
      "A Deployment, StatefulSet, DaemonSet, ReplicaSet or CronJob, and each option",
      "that kubectl does not have, start a search: all containers of all selected",
      "pods, deleted ones included, merged by time. The exit code is 3 if the result",
      "is incomplete, for example because a node did not respond.",
      "",
      "Examples:",
      "  kontiki ctl logs web-0",
      "  kontiki ctl logs -f --tail=20 web-0 -c sidecar",
      "  kontiki ctl logs --previous web-0",
      "  kontiki ctl logs deployment/web --since 10m",
      "  kontiki ctl logs -l app=web --prefix",
      "  kontiki ctl logs -l app=web --search --tail 100",
      "  kontiki ctl logs -A --since 1h --grep 'timeout|refused' -i",
      "  kontiki ctl logs deployment/web --field level=error -f -o json",
      "  kontiki ctl logs deployment/web --purge --yes"
    })
public final class LogsCommand extends AbstractCtlCommand {
  private static final int SELECTOR_TAIL_LINES = 10;
  private static final int MAX_LINE_BYTES = 1 << 20;
  private static final int MAX_FOLLOWED = 5;
  private static final int MAX_FOLLOWED_IN_SEARCH = 50;

  private static final Pattern RFC_3339 =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+(Z|[+-]\\d\\d:\\d\\d)");

  @Mixin private final LogSearchOptions search = new LogSearchOptions();

  @Parameters(arity = "0..1", paramLabel = "POD | TYPE/NAME", description = "A pod or a workload.")
  private @Nullable String target;

  @Option(
      names = {"-l", "--selector"},
      paramLabel = "LABELS",
      description = "Select pods by label; without a search, prints the last 10 lines of each.")
  private @Nullable String selector;

  @Option(names = "--all-containers", description = "Print the logs of all containers in the pod.")
  private boolean allContainers;

  @Option(
      names = "--prefix",
      description =
          "Start each line with its pod and container (default in a search of several pods).")
  private @Nullable Boolean prefix;

  @Option(
      names = "--since",
      paramLabel = "DURATION",
      converter = GoDurationConverter.class,
      description = "Only lines newer than this, for example 5m.")
  private Duration since = Duration.ZERO;

  @Option(
      names = "--since-time",
      paramLabel = "TIME",
      description = "Only lines after this RFC 3339 time.")
  private @Nullable String sinceTime;

  @Option(
      names = "--max-log-requests",
      paramLabel = "N",
      description =
          "The maximum number of logs to follow at once through pods/log (default: 5, or 50 in a"
              + " search).")
  private @Nullable Integer maxRequests;

  @Option(
      names = {"-c", "--container"},
      paramLabel = "NAME",
      description = "The container (default: the first, or all in a search).")
  private @Nullable String container;

  @Option(
      names = {"-f", "--follow"},
      description = "Stream new log lines.")
  private boolean follow;

  @Option(
      names = {"-p", "--previous"},
      description = "Print the logs of the previous container instance.")
  private boolean previous;

  @Option(names = "--timestamps", description = "Include a timestamp on each line.")
  private boolean timestamps;

  @Option(
      names = "--tail",
      paramLabel = "N",
      description = "Only the last N lines; in a search, of all pods together.")
  private @Nullable Integer tailLines;

  /** One container's log. */
  private record Source(String path, String prefix) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!search.purge) {
      // A purge rejects these values instead, because it would delete more than was named.
      EmptyAsAbsent absent = new EmptyAsAbsent();
      container = container == null ? null : absent.convert(container);
      selector = selector == null ? null : absent.convert(selector);
      sinceTime = sinceTime == null ? null : absent.convert(sinceTime);
    }
    boolean searches =
        search.isAnyGiven()
            || (target == null && selector == null && (since.isPositive() || sinceTime != null));
    validate(searches);
    try (CtlApiConnection session = cluster.open()) {
      LogTarget named = target == null ? null : LogTarget.parse(session, target);
      if (searches
          || (named != null && named.isSearchedByDefault() && !previous && !hasLongTail())) {
        return search(session, named);
      }
      try {
        if (named != null && named.isFinishedJobWithoutPods(session)) {
          return searchDeleted(
              session,
              named,
              new IllegalStateException(
                  "job.batch/" + named.name() + " has no pods, and no retained logs were found"));
        }
        printPodLogs(session);
        return 0;
      } catch (ApiException failed) {
        if (!failed.isNotFound() || named == null || !named.isFoundByName() || previous) {
          throw failed;
        }
        return searchDeleted(session, named, failed);
      }
    }
  }

  private boolean hasLongTail() {
    return tailLines != null && tailLines > LogQuery.MAX_TAIL_LINES;
  }

  private void validate(boolean searches) {
    if ((target == null) == (selector == null) && (target != null || !searches)) {
      throw usageError("specify either a pod or -l LABELS, or search with --grep or -A");
    }
    if ((search.yes.isSet() || search.all) && !search.purge) {
      throw usageError("--yes and --all need --purge");
    }
    if (search.purge && search.all == (target != null || selector != null)) {
      throw usageError("--purge needs either a pod, -l LABELS or --all");
    }
    if (allContainers && container != null) {
      throw usageError("specify either --all-containers or --container");
    }
    if (tailLines != null && tailLines < -1) {
      throw usageError("--tail must be -1 or greater");
    }
    if (since.isPositive() && sinceTime != null) {
      throw usageError("specify either --since or --since-time");
    }
    if (sinceTime != null && !RFC_3339.matcher(sinceTime).matches()) {
      throw usageError("--since-time must be a time such as 2026-01-31T08:00:00Z");
    }
    if (since.isNegative()) {
      throw new IllegalArgumentException("--since must be greater than 0");
    }
    try {
      search.validate();
      if (searches && previous) {
        throw new IllegalArgumentException(
            "a search includes previous containers; omit --previous");
      }
      if (search.purge) {
        rejectAmbiguousFlags();
        withSince(query()).requireWholeLogs();
      } else if (searches) {
        var _ = withSince(query());
      }
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(spec.commandLine(), invalid.getMessage(), invalid);
    }
  }

  private LogQuery query() {
    return LogQuery.parse(search.parameters())
        .with("labelSelector", selector)
        .with("container", container)
        .with("sinceTime", sinceTime)
        .with("follow", follow ? "true" : null)
        .with("tailLines", tailLines == null || tailLines < 0 ? null : tailLines.toString());
  }

  private LogQuery withSince(LogQuery query) {
    return since.isPositive()
        ? query.with("sinceTime", Instant.now().minus(since).toString())
        : query;
  }

  private DataLoss purgeLoss(String namespace, OptionalLong bytes) throws IOException {
    String pods =
        target != null ? target : selector != null ? "the pods with " + selector : "all pods";
    String where = namespace.isEmpty() ? "all namespaces" : "the namespace " + namespace;
    return new DataLoss(
        "the cluster of the context " + cluster.load().currentContext(),
        List.of(new DataLoss.Item("the retained logs of %s in %s".formatted(pods, where), bytes)),
        new LastBackup.Absent("none, because backups have no logs"));
  }

  private int search(CtlApiConnection session, @Nullable LogTarget named)
      throws IOException, InterruptedException {
    LogQuery query = named == null ? query() : named.restrict(session, query());
    String namespace = search.allNamespaces ? "" : session.namespace();
    LogSearchClient client = new LogSearchClient(session, namespace, search.nodes, since);
    LogPrinter printer = printer(named);
    if (search.purge) {
      purgeLoss(namespace, client.size(query))
          .confirm(search.yes.isSet(), spec.commandLine().getErr());
      out().println(client.purge(query, printer));
      return printer.exitCode();
    }
    // What kubectl could print must not get lost on nodes that have no log search.
    boolean plain = !search.isAnyGiven();
    Optional<ApiException> notFound =
        plain && named != null ? named.notFoundError(session) : Optional.empty();
    if (notFound.isPresent()) {
      // Following would wait for ever after a typing mistake.
      query = query.with("follow", null);
    }
    if (!client.search(query, printer, plain)) {
      notice(
          "Log search is not available on all of this cluster. Reading pods/log instead:"
              + " deleted pods and previous containers are missing.");
      PodLogSearch fallback = new PodLogSearch(session, withSince(query), false, printer);
      List<LogOrigin> containers = fallback.containers(namespace, search.nodes);
      if (follow) {
        ConcurrentLogStreams.checkLimit(
            containers.size(), Objects.requireNonNullElse(maxRequests, MAX_FOLLOWED_IN_SEARCH));
      }
      fallback.run(containers);
    }
    if (notFound.isPresent() && !printer.hasPrinted()) {
      throw notFound.get();
    }
    return printer.exitCode();
  }

  /** Prints the retained logs of deleted pods. They cannot be followed. */
  private int searchDeleted(CtlApiConnection session, LogTarget named, RuntimeException notFound)
      throws IOException {
    LogPrinter printer = printer(named);
    LogQuery query = named.restrict(session, query().with("follow", null));
    try {
      var _ =
          new LogSearchClient(session, session.namespace(), List.of(), since)
              .search(query, printer, false);
    } catch (ApiException failed) {
      notFound.addSuppressed(failed);
    }
    if (!printer.hasPrinted()) {
      throw notFound;
    }
    return printer.exitCode();
  }

  private LogPrinter printer(@Nullable LogTarget named) {
    boolean onePod = named != null && named.isPod() && !search.allNamespaces;
    LogPrinter.Prefix start =
        search.allNamespaces ? LogPrinter.Prefix.NAMESPACE_AND_POD : LogPrinter.Prefix.POD;
    return new LogPrinter(
        new LogPrinter.Format(
            search.output != null,
            Objects.requireNonNullElse(prefix, !onePod) ? start : LogPrinter.Prefix.NONE,
            timestamps,
            Platform.terminal().isAttached(Terminal.STDOUT)),
        System.out,
        err());
  }

  /** Prints the logs of existing pods unchanged, as kubectl does. */
  private void printPodLogs(CtlApiConnection session) throws IOException, InterruptedException {
    List<Source> sources = sources(session);
    if (sources.isEmpty()) {
      notice("No resources found in " + session.namespace() + " namespace.");
      notice("Add --search to include deleted pods.");
    } else if (sources.size() == 1 && sources.getFirst().prefix().isEmpty()) {
      session.print(sources.getFirst().path());
    } else if (follow) {
      ConcurrentLogStreams.checkLimit(
          sources.size(), Objects.requireNonNullElse(maxRequests, MAX_FOLLOWED));
      ConcurrentLogStreams.run(sources, source -> printLines(session, source));
    } else {
      for (Source source : sources) {
        printLines(session, source);
      }
    }
  }

  private List<Source> sources(CtlApiConnection session) throws InterruptedException {
    // If both pod and container are named, do not get the pod: pods/log permission is enough.
    if (target != null && container != null && target.matches("(pod/)?[^/]+")) {
      return List.of(source(session, target.substring(target.indexOf('/') + 1), container));
    }
    List<CtlFetchedObject> pods =
        target == null
            ? CtlFetchedObject.list(session, ResourceDiscovery.PODS, session.namespace(), selector)
            : List.of(PodFinder.pod(session, PodFinder.object(session, target)));
    List<Source> sources = new ArrayList<>();
    for (CtlFetchedObject pod : pods) {
      containers(pod).forEach(name -> sources.add(source(session, pod.name(), name)));
    }
    return sources;
  }

  private List<String> containers(CtlFetchedObject pod) {
    if (container != null) {
      return List.of(container);
    }
    return allContainers
        ? Stream.of("initContainers", "containers", "ephemeralContainers")
            .flatMap(list -> PodFinder.containers(pod, list).stream())
            .toList()
        : List.of(PodFinder.defaultContainer(pod, this::notice));
  }

  private Source source(CtlApiConnection session, String pod, String name) {
    StringBuilder path = new StringBuilder(ResourceDiscovery.PODS.path(session.namespace(), pod));
    path.append("/log?container=")
        .append(ApiRequest.escape(name))
        .append("&follow=")
        .append(follow);
    path.append("&previous=").append(previous).append("&timestamps=").append(timestamps);
    int tail = tailLines != null ? tailLines : selector != null ? SELECTOR_TAIL_LINES : -1;
    if (tail >= 0) {
      path.append("&tailLines=").append(tail);
    }
    if (since.isPositive()) {
      path.append("&sinceSeconds=").append(Math.ceilDiv(since.toNanos(), 1_000_000_000));
    }
    if (sinceTime != null) {
      path.append("&sinceTime=").append(ApiRequest.escape(sinceTime));
    }
    return new Source(
        path.toString(), Objects.equals(prefix, true) ? "[pod/" + pod + "/" + name + "] " : "");
  }

  /** Writes whole lines, so that the logs of several containers do not mix within a line. */
  private static void printLines(CtlApiConnection session, Source source) throws IOException {
    byte[] start = source.prefix().getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try (ApiTransport.Answer response = session.stream(source.path(), "*/*");
        InputStream text = new BufferedInputStream(response.body())) {
      for (int next = text.read(); next >= 0 || line.size() > 0; next = text.read()) {
        if (line.size() == 0) {
          line.writeBytes(start);
        }
        line.write(next < 0 ? '\n' : next);
        if (next < 0 || next == '\n' || line.size() >= MAX_LINE_BYTES) {
          CtlApiConnection.write(System.out, line.toByteArray(), line.size());
          line.reset();
        }
      }
    }
  }

  private void notice(String line) {
    err().println(line);
  }
}
