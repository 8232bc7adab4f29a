package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.kvstore.cli.KvCommand;
import kontiki.kvstore.server.membership.MembershipSettings;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("long")
class MemberAddTest {
  @TempDir Path directory;

  /** A three-member cluster that has just started rejects membership changes at first. */
  @Test
  void retriesUntilClusterAcceptsNewMember() throws Exception {
    var careful = new MembershipSettings(1, false, true, Duration.ofSeconds(5), false);
    try (TestCluster cluster = new TestCluster(directory, 3).with(careful)) {
      cluster.startAll();
      PkiDirectory pki = cluster.pki();
      String endpoints =
          IntStream.rangeClosed(1, 3)
              .mapToObj(member -> cluster.endpoint(member).toString())
              .collect(Collectors.joining(","));
      List<String> words =
          List.of(
              "member",
              "add",
              "m4",
              "--peer-urls=" + cluster.peerUrl(4),
              "--endpoints=" + endpoints,
              "--cacert=" + pki.caCertificate(CertificateSet.STORE_CLIENT),
              "--cert=" + pki.certificate(CertificateSet.STORE_CLIENT, "kv"),
              "--key=" + pki.key(CertificateSet.STORE_CLIENT, "kv"));
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      String[] arguments = words.toArray(String[]::new);
      KvCommand kv = new KvCommand(InputStream.nullInputStream(), out);
      assertThat(new CommandLine(kv.spec(arguments)).execute(arguments)).isZero();
      assertThat(out.toString(StandardCharsets.UTF_8)).contains("added to cluster");
    }
  }
}
