package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Empty, blank, repeated and conflicting arguments are rejected before any file is changed. */
class PkiOverwriteTest {
  @TempDir static Path directory;
  private static PkiCliRunner cli;

  @BeforeAll
  static void create() {
    cli = PkiCliRunner.init(directory.resolve("pki"));
    assertThat(cli.run("issue", "store-client", "ann", "--out", directory).code()).isZero();
    assertThat(cli.run("rotate", "store-peer", "--step").code()).isZero();
  }

  /** '|' separates the arguments, and '~' is the test's directory. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "init|--members=",
        "init|--members= ",
        "init|--members=m1=",
        "init|--members=m1,m1",
        "init|--members=m1|--nodes=",
        "init|--members=m1|--api-server-san=",
        "init|--members=m1|--api-server-san=a, ,b",
        "init|--members=m1|--cluster-domain=",
        "init|--members=m1|--service-address= ",
        "issue||ann|--out=~",
        "issue|store-client||--out=~",
        "issue|store-client| |--out=~",
        "issue|store-client|ann|--out=~",
        "issue|store-client|ca|--out=~/pki/store-client",
        "issue|store-client|bob|--out=~|--out=~/other",
        "export||--pkcs12=~/new",
        "export|apiserver/admin|--server=https://a:1|--kubeconfig=",
        "export|apiserver/admin|--server=https://a:1|--kubeconfig=~/ann.key",
        "export|apiserver/admin|--server=https://a:1|--kubeconfig=~/new|--pkcs12=~/new",
        "export|apiserver/admin|--pkcs12=~/ann.key",
        "import||--authority=~/pki/node/ca.crt",
        "import|store-client|--authority=~/pki/node/ca.crt|--key=~/pki/node/ca.key",
        "import|store-client|--authority=~/pki/store-client/ca.crt|--key=",
        "import|store-peer|--authority=~/pki/store-peer/ca.crt|--key=~/pki/store-peer/ca.key",
        "import|store-client/|--certificate=~/ann.crt|--key=~/ann.key",
        "import|store-client/ca|--certificate=~/ann.crt|--key=~/ann.key",
        "renew|",
        "renew| ",
        "renew|store-client/",
        "renew|store-client/ca",
        "renew|--all|store-client/kv",
        "renew|--all|--life=",
        "renew|--all|--life=0d",
        "revoke|",
        "revoke|store-client",
        "revoke|store-client/",
        "revoke|store-client/ca",
        "revoke|store-client/ann|",
        "revoke|store-client/ann|--serial=",
        "revoke|store-client/ann|--serial=1f",
        "revoke|store-client|--serial= ",
        "rotate|",
        "rotate|node|node",
        "rotate|node|--phase=",
        "rotate|node|--phase=3"
      })
  void changesNothing(String line) throws IOException {
    Map<Path, String> before = files();
    var outcome = cli.run((Object[]) line.replace("~", directory.toString()).split("\\|", -1));
    assertThat(outcome.code()).as(outcome.out()).isNotZero();
    assertThat(files()).isEqualTo(before);
  }

  private static Map<Path, String> files() throws IOException {
    Map<Path, String> contents = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        contents.put(file, HexFormat.of().formatHex(Files.readAllBytes(file)));
      }
    }
    return contents;
  }
}
