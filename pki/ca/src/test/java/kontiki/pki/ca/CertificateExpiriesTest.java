package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Publishing certificate expiry times between hosts, and the warnings about them. */
class CertificateExpiriesTest {
  @TempDir Path tempDir;
  private Path root;

  @BeforeEach
  void init() {
    root = PkiCliRunner.init(tempDir.resolve("pki")).root();
  }

  /** A cluster with a host named beta, or an unreachable cluster. */
  private record FakeCluster(@Nullable CertificateExpiries betaExpiries) implements CaConsumers {
    @Override
    public void await(PkiDirectory directory, CertificateSet set, Consumer<String> progress) {}

    @Override
    public SortedMap<String, CertificateExpiries> expiries(PkiDirectory directory)
        throws IOException {
      SortedMap<String, CertificateExpiries> expiries = new TreeMap<>();
      if (betaExpiries == null) {
        throw new IOException("no API server responds");
      }
      expiries.put("beta", betaExpiries);
      return expiries;
    }
  }

  private PkiCliRunner.Outcome list(CaConsumers consumers, String... more) {
    StringWriter out = new StringWriter();
    CommandLine line = new CommandLine(new PkiCommand(consumers));
    line.setOut(new PrintWriter(out));
    line.setErr(new PrintWriter(out));
    String[] words = {"list", "--dir", root.toString(), more[0], more[1]};
    return new PkiCliRunner.Outcome(line.execute(words), out.toString());
  }

  @Test
  void roundTripsThroughText() throws IOException {
    CertificateExpiries expiries = CertificateExpiries.of(PkiDirectory.open(root));
    assertThat(expiries.all()).hasSizeGreaterThan(10);
    assertThat(expiries.text()).contains("store-peer/m1=", "node/kontiki-node-ca=");
    assertThat(CertificateExpiries.parse(expiries.text())).isEqualTo(expiries);
  }

  /** A later release may publish more fields, and a compromised host may publish anything. */
  @Test
  void skipsMalformedEntries() {
    assertThat(CertificateExpiries.parse("").all()).isEmpty();
    assertThat(
            CertificateExpiries.parse("later/a=1,node/b,node/c=x,node/d=9223372036854775807,e")
                .all())
        .isEmpty();
    assertThat(CertificateExpiries.parse("node/a\"} 1\nb=5").text()).isEqualTo("node/a___1_b=5");
  }

  @Test
  void listsAndWarnsAboutCertificatesOfOtherHosts() {
    Instant soon = Instant.now().plus(Duration.ofDays(20));
    CaConsumers cluster =
        new FakeCluster(CertificateExpiries.parse("node/beta=" + soon.getEpochSecond()));
    PkiCliRunner.Outcome calm = list(cluster, "--warn", "10d");
    assertThat(calm.code()).isZero();
    assertThat(calm.out())
        .containsPattern("\nMACHINE +CERTIFICATE +EXPIRES +RESIDUAL TIME +SET\n")
        .containsPattern("\nbeta +beta +[^\n]+ UTC +19d +node\n")
        .doesNotContain("warning");
    PkiCliRunner.Outcome alarm = list(cluster, "--warn", "30d");
    assertThat(alarm.code()).isEqualTo(PkiListCommand.EXIT_WARNING);
    assertThat(alarm.out()).contains("warning: node/beta of beta expires on ");
    assertThat(list(cluster, "-o", "json").out())
        .contains("{\"machine\":\"beta\",\"set\":\"node\",\"name\":\"beta\",\"until\":\"");
  }

  @Test
  void warnsWhenOtherHostsCannotBeQueried() {
    PkiCliRunner.Outcome alarm = list(new FakeCluster(null), "--warn", "1d");
    assertThat(alarm.code()).isEqualTo(PkiListCommand.EXIT_WARNING);
    assertThat(alarm.out())
        .contains("m1 ", "warning: cannot list the certificates of other hosts: no API server");
  }
}
