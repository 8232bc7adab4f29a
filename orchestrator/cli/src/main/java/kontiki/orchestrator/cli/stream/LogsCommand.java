package kontiki.orchestrator.cli.stream;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.stream.Stream;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.GoDurationConverter;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiTransport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl logs}: prints container logs. */
@Command(
    name = "logs",
    description = "Print the logs of a container in a pod.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl logs web-0",
      "  kontiki ctl logs -f --tail=20 web-0 -c sidecar",
      "  kontiki ctl logs --previous web-0",
      "  kontiki ctl logs deployment/web --since 10m",
      "  kontiki ctl logs -l app=web --prefix"
    })
public final class LogsCommand extends AbstractCtlCommand {
  private static final int SELECTOR_TAIL_LINES = 10;
  private static final int MAX_LINE_BYTES = 1 << 20;

  @Parameters(arity = "0..1", paramLabel = "POD | TYPE/NAME", description = "A pod or a workload.")
  private @Nullable String target;

  @Option(
      names = {"-l", "--selector"},
      paramLabel = "LABELS",
      description = "Select pods by label; by default prints the last 10 lines of each.")
  private @Nullable String selector;

  @Option(names = "--all-containers", description = "Print the logs of all containers in the pod.")
  private boolean allContainers;

  @Option(names = "--prefix", description = "Start each line with its pod and container.")
  private boolean prefix;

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
      description = "The maximum number of logs to follow at once (default: 5).")
  private int maxRequests = 5;

  @Option(
      names = {"-c", "--container"},
      paramLabel = "NAME",
      description = "The container (default: the first).")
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

  @Option(names = "--tail", paramLabel = "N", description = "Only the last N lines.")
  private @Nullable Integer tailLines;

  /** One container's log. */
  private record Source(String path, String prefix) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if ((target == null) == (selector == null)) {
      throw new ParameterException(spec.commandLine(), "specify either a pod or -l LABELS");
    }
    if (since.isNegative()) {
      throw new IllegalArgumentException("--since must be greater than 0");
    }
    try (CtlApiConnection session = cluster.open()) {
      List<Source> sources = sources(session);
      if (sources.isEmpty()) {
        notice("No resources found in " + session.namespace() + " namespace.");
      } else if (sources.size() == 1 && !prefix) {
        session.print(sources.getFirst().path());
      } else if (follow) {
        followAll(session, sources);
      } else {
        for (Source source : sources) {
          printLines(session, source);
        }
      }
      return 0;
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
        .append(CtlApiConnection.urlEncode(name))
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
      path.append("&sinceTime=").append(CtlApiConnection.urlEncode(sinceTime));
    }
    return new Source(path.toString(), prefix ? "[pod/" + pod + "/" + name + "] " : "");
  }

  private void followAll(CtlApiConnection session, List<Source> sources)
      throws IOException, InterruptedException {
    if (sources.size() > maxRequests) {
      throw new IllegalArgumentException(
          "cannot follow %s logs: the limit is %s; raise it with --max-log-requests"
              .formatted(sources.size(), maxRequests));
    }
    CompletionService<Boolean> streams =
        new ExecutorCompletionService<>(Thread::startVirtualThread);
    for (Source source : sources) {
      var _ =
          streams.submit(() -> {
            printLines(session, source);
            return true;
          });
    }
    try {
      for (int i = 0; i < sources.size(); i++) {
        streams.take().get();
      }
    } catch (ExecutionException failed) {
      throw new IOException(
          Objects.requireNonNullElse(failed.getCause(), failed).getMessage(), failed);
    }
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
