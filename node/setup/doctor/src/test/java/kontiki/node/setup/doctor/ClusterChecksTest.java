package kontiki.node.setup.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import kontiki.node.setup.doctor.CheckResult.Status;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.ca.PkiCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ClusterChecksTest {

  private static JsonObject node(String name, String ready, String diskPressure) {
    return Json.parseObject(
        """
        {"metadata": {"name": "%s"}, "status": {"conditions": [
          {"type": "DiskPressure", "status": "%s"},
          {"type": "Ready", "status": "%s", "message": "why"}]}}
        """
            .formatted(name, diskPressure, ready));
  }

  @Test
  void nodesMustBeReadyAndWithoutPressure() {
    JsonObject healthy = node("a", "True", "False");
    assertThat(ClusterChecks.nodes(List.of(healthy)).status()).isEqualTo(Status.OK);
    CheckResult result =
        ClusterChecks.nodes(
            List.of(healthy, node("b", "Unknown", "False"), node("c", "True", "True")));
    assertThat(result.status()).isEqualTo(Status.FAIL);
    assertThat(result.message()).isEqualTo("b is not Ready (why); c has DiskPressure");
  }

  @Test
  void nodeMustRotateLogs() {
    JsonObject node = node("a", "True", "False");
    node.ensureObject("status")
        .ensureList("conditions")
        .append(
            JsonObject.of(
                "type", "LogRotationFailing", "status", "True", "message", "cannot rotate 0.log"));
    assertThat(ClusterChecks.nodes(List.of(node)).message()).isEqualTo("a cannot rotate 0.log");
  }

  @Test
  void probesFewReadyNodesLocalFirst() {
    List<JsonObject> nodes =
        IntStream.range(0, 100)
            .mapToObj(i -> node("n" + i, i == 1 ? "False" : "True", ""))
            .toList();
    assertThat(DoctorTestPods.chooseNodes(nodes, List.of("n50")))
        .containsExactly("n50", "n0", "n2", "n3");
    assertThat(DoctorTestPods.chooseNodes(nodes, List.of("n1"))).isEmpty();
  }

  private static JsonObject namespace(String name, long pid, long startTicks) {
    return Json.parseObject(
        """
        {"metadata": {"name": "%s", "creationTimestamp": "1970-01-01T00:00:00Z",
                      "annotations": {"kontiki.io/doctor": "here %d %d"}}}
        """
            .formatted(name, pid, startTicks));
  }

  @Test
  void onlyNamespacesOfFinishedRunsAreLeftovers() {
    ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current().pid()).orElseThrow();
    JsonObject running = namespace("kontiki-doctor-1", self.pid(), self.startTicks());
    JsonObject killed = namespace("kontiki-doctor-2", self.pid(), self.startTicks() + 1);
    Instant soon = Instant.EPOCH.plusSeconds(60);
    Instant later = Instant.EPOCH.plusSeconds(3600);
    assertThat(DoctorTestPods.isLeftover(running, "here", soon)).isFalse();
    assertThat(DoctorTestPods.isLeftover(killed, "here", soon)).isTrue();
    assertThat(DoctorTestPods.isLeftover(killed, "elsewhere", soon)).isFalse();
    assertThat(DoctorTestPods.isLeftover(killed, "elsewhere", later)).isTrue();
    assertThat(DoctorTestPods.isLeftover(namespace("shop", 1, 1), "here", later)).isFalse();
  }

  @Test
  void detectsClockSkew() {
    Instant now = Instant.EPOCH;
    Instant earliest = now.minusSeconds(60);
    assertThat(ClusterChecks.skew("b", now.minusSeconds(50), earliest, now)).isEmpty();
    assertThat(ClusterChecks.skew("b", now.plusSeconds(5), earliest, now)).isEmpty();
    assertThat(
            ClusterChecks.skew("b", now.plusSeconds(30), earliest, now).map(CheckResult::message))
        .contains("the clock of b is about 30 s ahead of this host's");
    assertThat(
            ClusterChecks.skew("b", now.minusSeconds(90), earliest, now).map(CheckResult::message))
        .contains("the clock of b is about 90 s behind this host's");
  }

  @Test
  void detectsExpiredAndInvalidCertificates(@TempDir Path directory) throws IOException {
    Path pki = directory.resolve("pki");
    CommandLine command =
        new CommandLine(new PkiCommand()).setOut(new PrintWriter(new StringWriter()));
    assertThat(command.execute("init", "--dir", pki.toString(), "--members", "m1")).isZero();
    Instant now = Instant.now();
    assertThat(ClusterChecks.certificates(pki, now).status()).isEqualTo(Status.OK);
    CheckResult expiring = ClusterChecks.certificates(pki, now.plus(Duration.ofDays(340)));
    assertThat(expiring.status()).isEqualTo(Status.WARNING);
    assertThat(expiring.fixes()).singleElement().asString().contains("pki renew");

    assertThat(DoctorHostChecks.beforeCertificates(pki, now)).isEmpty();
    assertThat(DoctorHostChecks.beforeCertificates(pki, Instant.EPOCH)).isPresent();

    Files.writeString(pki.resolve("apiserver/admin.crt"), "truncated");
    CheckResult broken = ClusterChecks.certificates(pki, now);
    assertThat(broken.status()).isEqualTo(Status.FAIL);
    assertThat(broken.message()).contains("admin.crt");
  }
}
