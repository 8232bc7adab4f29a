package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthenticateRequest;
import kontiki.kvstore.cli.KvCommand;
import kontiki.kvstore.server.auth.AuthSettings;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests {@code get --stream} and {@code --auth-jwt-token}, which etcdctl has had since 3.7. */
class StreamAndTokenFlagsTest {
  @TempDir Path directory;

  private record Result(int exitCode, String output) {}

  @Test
  void streamsRangeThatIsTooLargeForOneResponse() throws IOException, InterruptedException {
    try (TestCluster cluster =
        new TestCluster(directory, 1).with(TestLimits.withMaxRange(500_000))) {
      cluster.startAll();
      String value = "v".repeat(200_000);
      try (KvClient client = cluster.client(1)) {
        for (int i = 0; i < 4; i++) {
          client.put(ByteString.copyFromUtf8("k" + i), ByteString.copyFromUtf8(value));
        }
      }
      assertThat(kv(cluster, "get --prefix k").exitCode()).isNotZero();
      assertThat(kv(cluster, "get --prefix k --stream").output().replace(value, "V"))
          .isEqualTo("k0\nV\nk1\nV\nk2\nV\nk3\nV\n");
      String page = "get --prefix k --limit 2 --keys-only -w json";
      assertThat(kv(cluster, page + " --stream")).isEqualTo(kv(cluster, page));
    }
  }

  @Test
  void authenticatesWithGivenToken() throws IOException, InterruptedException {
    Path secret = Files.writeString(directory.resolve("secret"), "s".repeat(64));
    AuthSettings jwt =
        new AuthSettings("jwt,sign-method=HS256,priv-key=" + secret, Duration.ofHours(1), 4);
    try (TestCluster cluster = new TestCluster(directory, 1).with(jwt)) {
      cluster.startAll();
      for (String step :
          List.of(
              "put a 1",
              "user add root:pw",
              "user add ann:pw",
              "role add r",
              "role grant-permission r read a",
              "user grant-role ann r",
              "auth enable")) {
        assertThat(kv(cluster, step).exitCode()).as(step).isZero();
      }
      String token;
      try (KvClient client = cluster.client(1)) {
        token =
            " --auth-jwt-token "
                + AuthGrpc.newBlockingStub(client.channel())
                    .authenticate(
                        AuthenticateRequest.newBuilder().setName("ann").setPassword("pw").build())
                    .getToken();
      }
      for (String get : List.of("get ", "get --stream ")) {
        assertThat(kv(cluster, get + "a" + token)).isEqualTo(new Result(0, "a\n1\n"));
        // The client certificate alone is root's, and may read every key.
        assertThat(kv(cluster, get + "b").exitCode()).isZero();
        assertThat(kv(cluster, get + "b" + token).exitCode()).isNotZero();
      }
    }
  }

  private static Result kv(TestCluster cluster, String line) {
    PkiDirectory pki = cluster.pki();
    String[] arguments =
        String.join(
                " ",
                line,
                "--command-timeout=1m",
                "--dial-timeout=1m",
                "--endpoints=" + cluster.endpoint(1),
                "--cacert=" + pki.caCertificate(CertificateSet.STORE_CLIENT),
                "--cert=" + pki.certificate(CertificateSet.STORE_CLIENT, "kv"),
                "--key=" + pki.key(CertificateSet.STORE_CLIENT, "kv"))
            .split(" ");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int exitCode =
        new CommandLine(new KvCommand(InputStream.nullInputStream(), out).spec(arguments))
            .execute(arguments);
    return new Result(exitCode, out.toString(StandardCharsets.UTF_8));
  }
}
