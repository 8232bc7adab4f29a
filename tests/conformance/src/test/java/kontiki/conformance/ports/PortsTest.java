package kontiki.conformance.ports;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.conformance.LiveCluster;
import kontiki.conformance.LiveClusterExtension;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Checks that no port of a running cluster serves untrusted clients, except as documented in
 * docs/security.md. It presents valid and invalid certificates of each set to every listening port.
 */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
@DisabledIfSystemProperty(
    named = "conformance.kubeconfig",
    matches = ".+",
    disabledReason = "it needs the data directory of the cluster")
@Isolated
class PortsTest {
  /** Every listener must honor a new CRL within this time. */
  private static final Duration REVOCATION_TIMEOUT = Duration.ofMinutes(1);

  private static final long TIMEOUT_MINUTES = 10;

  private final ClusterDataDirLayout layout;

  /** The latest result of each port, by certificate. */
  private final Map<ClusterPort, Map<String, Set<String>>> matrix = new HashMap<>();

  @TempDir Path directory;

  /** A process that probes the ports of one network namespace. */
  private record ProbeRun(List<ClusterPort> ports, Process process, Path output) {}

  PortsTest(LiveCluster cluster) {
    layout = new ClusterDataDirLayout(cluster.dataDirectory());
  }

  @Test
  void noPortServesUntrustedClients() throws Exception {
    ClusterSpec spec = ClusterSpec.read(layout.spec()).orElseThrow();
    List<ClusterPort> ports = ClusterPort.all(spec.id());
    Map<String, DocumentedPort> documented = DocumentedPort.all();
    assertThat(documented.keySet())
        .as("ports in docs/security.md: a new one needs a row there, and a reason")
        .containsExactlyInAnyOrderElementsOf(
            ports.stream().map(ClusterPort::name).collect(Collectors.toCollection(TreeSet::new)));

    Path passes = Files.createDirectory(directory.resolve("passes"));
    new TestClientCertificates(passes, PkiDirectory.open(layout.pki())).generate();
    long end = System.nanoTime() + REVOCATION_TIMEOUT.toNanos();
    Map<ClusterPort, List<String>> wrong = violations(ports, documented, passes);
    while (!wrong.isEmpty() && System.nanoTime() < end) {
      wrong = violations(wrong.keySet(), documented, passes);
    }
    print(ports);
    assertThat(wrong).isEmpty();
  }

  private void print(List<ClusterPort> ports) {
    System.out.println(
        "How many paths each port answers to each certificate; - none, blank not tried");
    printRow("", ports.stream().map(ClusterPort::name));
    Set<String> certificates = new TreeSet<>();
    matrix.values().forEach(responses -> certificates.addAll(responses.keySet()));
    for (String certificate : certificates) {
      printRow(certificate, ports.stream().map(port -> cell(port, certificate)));
    }
  }

  private String cell(ClusterPort port, String certificate) {
    return Optional.ofNullable(matrix.getOrDefault(port, Map.of()).get(certificate))
        .map(paths -> paths.isEmpty() ? "-" : Integer.toString(paths.size()))
        .orElse("");
  }

  private static void printRow(String name, Stream<String> cells) {
    System.out.printf(
        "%-34s%s%n", name, cells.map(" %5.5s"::formatted).collect(Collectors.joining()));
  }

  /** Returns the differences from the documentation, for each port that has any. */
  private Map<ClusterPort, List<String>> violations(
      Collection<ClusterPort> ports, Map<String, DocumentedPort> documented, Path passes)
      throws IOException, InterruptedException {
    Map<ClusterPort, Map<String, Set<String>>> responses = probeAll(ports, documented, passes);
    matrix.putAll(responses);
    Map<ClusterPort, List<String>> wrong = new LinkedHashMap<>();
    for (ClusterPort port : ports) {
      Map<String, Set<String>> responded = responses.getOrDefault(port, Map.of());
      List<String> here = documented.get(port.name()).differences(responded);
      if (!here.isEmpty()) {
        wrong.put(port, here);
      }
    }
    return wrong;
  }

  /** Returns the paths that are served, for each port and certificate. */
  private Map<ClusterPort, Map<String, Set<String>>> probeAll(
      Collection<ClusterPort> ports, Map<String, DocumentedPort> documented, Path passes)
      throws IOException, InterruptedException {
    Map<String, List<ClusterPort>> byNamespace = new HashMap<>();
    for (ClusterPort port : ports) {
      byNamespace.computeIfAbsent(port.namespace(), _ -> new ArrayList<>()).add(port);
    }
    List<ProbeRun> visits = new ArrayList<>();
    for (List<ClusterPort> some : byNamespace.values()) {
      visits.add(start(some, documented, passes, directory.resolve("said-" + visits.size())));
    }
    Map<ClusterPort, Map<String, Set<String>>> responses = new HashMap<>();
    for (ProbeRun visit : visits) {
      boolean ended = visit.process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
      String text = Files.readString(visit.output, StandardCharsets.UTF_8);
      assertThat(ended).as("%s: %s", visit.ports, text).isTrue();
      assertThat(visit.process.exitValue()).as("%s: %s", visit.ports, text).isZero();
      for (String line : text.lines().toList()) {
        String[] parts = line.split("\t", -1);
        ClusterPort port =
            visit.ports.stream().filter(one -> one.endpoint().equals(parts[0])).findFirst().get();
        responses
            .computeIfAbsent(port, _ -> new LinkedHashMap<>())
            .put(parts[1], parts[2].isEmpty() ? Set.of() : Set.of(parts[2].split(" ")));
      }
    }
    return responses;
  }

  private ProbeRun start(
      List<ClusterPort> ports, Map<String, DocumentedPort> documented, Path passes, Path output)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "nsenter",
                "--net=/proc/" + ports.getFirst().process() + "/ns/net",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty(
                    "surefire.test.class.path", System.getProperty("java.class.path")),
                PortProber.class.getName(),
                passes.toString(),
                layout.pki().toString()));
    for (ClusterPort port : ports) {
      command.add(port.address());
      command.add(Integer.toString(port.port()));
      command.add(
          documented.get(port.name()).sets().stream()
              .map(CertificateSet::directory)
              .collect(Collectors.joining(",")));
    }
    Process visitor =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    return new ProbeRun(ports, visitor, output);
  }
}
