package kontiki.node.setup.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.base.time.MonotonicClock;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.UserKubeconfig;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Renewal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster that runs for longer than the lifetime of its certificates. */
class LocalCertificateRenewerTest {
  private static final ClusterPlan PLAN =
      ClusterPlan.of(
          List.of(new ClusterPlan.Member("m1", List.of())),
          List.of(new ClusterPlan.NodePlan("kn1", List.of("10.0.0.1"))),
          List.of());

  private final SteppingClock clock = new SteppingClock();

  @TempDir private Path directory;
  private Path config;
  private ClusterSpec spec;
  private PkiDirectory pki;

  @BeforeEach
  void create() throws IOException {
    config = directory.resolve("config");
    spec = new ClusterSpec("id", "m", directory, 1, 1, ProcessMode.SHARED, Optional.of(config));
    spec.write(spec.layout().spec());
    pki = PkiDirectory.create(spec.layout().pki(), PLAN, clock);
    KubeConfig others = KubeConfig.of("work", "work", "https://work:6443", "ca", "cert", "key");
    others.write(config);
    new UserKubeconfig(config).merge(admin(), List.of());
    KubeConfig.load(config).withCurrentContext("work").write(config);
  }

  private KubeConfig admin() throws IOException {
    return new KubeconfigGenerator(pki, NetworkSpec.DEVELOPMENT).admin();
  }

  /** Asserts that the user's kubeconfig has the current certificate and is otherwise unchanged. */
  private void assertKubeconfigUpdated() throws IOException {
    KubeConfig now = KubeConfig.load(config);
    assertThat(now.currentContext()).isEqualTo("work");
    assertThat(now.withCurrentContext("kontiki").connection()).isEqualTo(admin().connection());
  }

  @Test
  void renewsDueCertificatesAndUpdatesKubeconfigs() throws IOException {
    Path member = pki.certificate(CertificateSet.STORE_PEER, "m1");
    String before = Files.readString(member);
    KubeConfig admin = admin();
    LocalCertificateRenewer renewal = new LocalCertificateRenewer(spec.layout(), pki, clock);
    clock.advance(LocalCertificateRenewer.CHECK_INTERVAL);
    renewal.tick(clock.instant());
    assertThat(member).hasContent(before);

    clock.advance(Duration.ofDays(250));
    renewal.tick(clock.instant());
    assertThat(Files.readString(member)).isNotEqualTo(before);
    assertThat(admin().connection()).isNotEqualTo(admin.connection());
    assertKubeconfigUpdated();
  }

  /** Generating a slow key first would delay the other renewals while their certificates expire. */
  @Test
  void generatesSlowKeyLast() throws IOException {
    Renewal renewal = new Renewal(pki, clock);
    LocalCertificateRenewer keeper = new LocalCertificateRenewer(spec.layout(), pki, clock);
    clock.advance(Duration.ofDays(250));
    keeper.tick(clock.instant());
    Renewal.Leaf slow = new Renewal.Leaf(CertificateSet.API_SERVER, "admin");
    List<Renewal.Leaf> others = new ArrayList<>(renewal.all());
    assertThat(others.remove(slow)).isTrue();
    for (Renewal.Leaf other : others) {
      assertThat(written(other)).as("%s", other).isLessThan(written(slow));
    }
  }

  private FileTime written(Renewal.Leaf leaf) throws IOException {
    return Files.getLastModifiedTime(pki.certificate(leaf.set(), leaf.name()));
  }

  /** Covers renewal by {@code kontiki pki} or any other writer of the files. */
  @Test
  void updatesKubeconfigsAfterExternalRenewal() throws IOException {
    LocalCertificateRenewer keeper = new LocalCertificateRenewer(spec.layout(), pki, clock);
    Instant later = Instant.now().plus(Duration.ofDays(1));
    new Renewal(pki, InstantSource.fixed(later))
        .renew(new Renewal.Leaf(CertificateSet.API_SERVER, "admin"));
    keeper.tick(clock.instant());
    assertKubeconfigUpdated();
  }

  /** A renewed certificate has the same lifetime as its predecessor, here one minute. */
  @Test
  void renewsShortLivedCertificates() throws IOException {
    Renewal renewal = new Renewal(pki, clock);
    List<Renewal.Leaf> leaves = renewal.all();
    LocalCertificateRenewer keeper = new LocalCertificateRenewer(spec.layout(), pki, clock);
    clock.advance(LocalCertificateRenewer.CHECK_INTERVAL.dividedBy(2));
    keeper.tick(clock.instant());
    // Reissued by another process, long before the next scheduled check.
    leaves.forEach(leaf -> renewal.renew(leaf, Optional.of(Duration.ofMinutes(1))));
    Set<Instant> ends = new HashSet<>();
    for (int second = 0; second < 200; second++) {
      clock.advance(Duration.ofSeconds(1));
      keeper.tick(clock.instant());
      for (Renewal.Leaf leaf : leaves) {
        Instant end = expiry(leaf);
        assertThat(end).as("%s", leaf).isAfter(clock.instant().plusSeconds(10));
        ends.add(end);
      }
    }
    assertThat(ends).hasSizeBetween(4, 8);
  }

  private Instant expiry(Renewal.Leaf leaf) throws IOException {
    String text = Files.readString(pki.certificate(leaf.set(), leaf.name()));
    return Pem.certificates(text, leaf.toString()).getFirst().getNotAfter().toInstant();
  }

  @Test
  void reissuesCertificatesWhenClockIsSetBack() throws IOException {
    var renewer =
        new LocalCertificateRenewer(
            spec.layout(), pki, new MonotonicClock.Pair(clock, new SteppingClock()));
    for (int days : new int[] {400, -300}) {
      clock.advance(Duration.ofDays(days));
      renewer.tick(clock.instant());
      assertThat(expiry(new Renewal.Leaf(CertificateSet.API_SERVER, "admin")))
          .isEqualTo(clock.instant().plus(Duration.ofDays(365)));
      assertKubeconfigUpdated();
    }
    assertThat(CertificateValidityCheck.problem(spec, clock.instant())).isEmpty();
    assertThat(CertificateValidityCheck.problem(spec, Instant.EPOCH))
        .get()
        .asString()
        .contains("correct this host's clock");
  }
}
