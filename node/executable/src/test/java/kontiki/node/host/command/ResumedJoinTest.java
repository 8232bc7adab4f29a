package kontiki.node.host.command;

import static kontiki.node.host.command.IsolatedHost.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import kontiki.base.Release;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.EtcdJoinState;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.Test;

/** Resumes the join of a control plane, with a server on loopback that only reports a version. */
class ResumedJoinTest {
  @Test
  void checksTheVersionSkew() throws IOException, InterruptedException {
    assertThat(IsolatedHost.runMain("ip link set lo up", Commands.class)).endsWith("exit 0");
  }

  /** Runs inside the namespaces. */
  static final class Commands {
    private static final String SKEW = "must run the cluster's release";
    private static final String JOIN = "join --control-plane --dry-run";

    private Commands() {}

    public static void main(String[] arguments) throws IOException {
      ClusterSpec spec = interruptedJoin();
      assertThat(joinWithServer(spec, "0.0.1")).contains(SKEW, "runs 0.0.1").endsWith("exit 1");
      assertThat(joinWithServer(spec, Release.current().version())).contains("as a learner");
      assertThat(run(JOIN)).contains("no API server has reported its version");

      // The member has been added.
      ProgressMarker.JOIN.clear(spec.layout());
      assertThat(joinWithServer(spec, "0.0.1")).contains(SKEW);
      assertThat(run(JOIN)).endsWith("exit 0");

      // The join has finished, and a control plane is upgraded before the others.
      ProgressMarker.SETUP.clear(spec.layout());
      assertThat(joinWithServer(spec, "0.0.1")).endsWith("exit 0");
    }

    private static ClusterSpec interruptedJoin() throws IOException {
      var network =
          new NetworkSpec(
              "cp2",
              "192.0.2.2",
              "192.0.2.2:6443",
              List.of(),
              "10.244.0.0/16",
              "10.96.0.0/16",
              "cluster.local",
              "",
              "");
      Path directory = Files.createDirectories(Path.of("/var/lib/kontiki"));
      ClusterSpec spec =
          ClusterSpec.create(
                  directory, 1, 1, ProcessMode.SHARED, network, ExternalTrafficSettings.NONE)
              .withJoined(new EtcdJoinState("cp2=https://192.0.2.2:2380", Optional.empty()));
      spec.write(spec.layout().spec());
      var _ =
          PkiDirectory.create(
              spec.layout().pki(), CertificatePlanner.plan(spec), InstantSource.system());
      ProgressMarker.SETUP.set(spec.layout());
      ProgressMarker.JOIN.set(spec.layout());
      return spec;
    }

    private static String joinWithServer(ClusterSpec spec, String version) throws IOException {
      PkiDirectory pki = PkiDirectory.open(spec.layout().pki());
      CertificateSet set = CertificateSet.API_SERVER;
      Headers headers = Headers.of(Release.VERSION_HEADER, version);
      try (TlsServer server =
          TlsServer.builder()
              .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .identity(
                  TlsIdentity.load(
                      pki.certificate(set, "apiserver"),
                      pki.key(set, "apiserver"),
                      pki.caCertificate(set)))
              .http(exchange -> exchange.respond(200, headers, new byte[0]))
              .start()) {
        String address = "127.0.0.1:" + server.addresses().getFirst().getPort();
        var _ = SavedApiServerAddresses.write(spec.layout(), List.of(address));
        return run(JOIN);
      }
    }
  }
}
