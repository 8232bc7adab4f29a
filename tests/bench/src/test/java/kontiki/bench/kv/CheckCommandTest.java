package kontiki.bench.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import kontiki.kvstore.cli.EtcdProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckCommandTest {
  @Test
  void rejectsAnUnknownLoadAndAUsedPrefixAsEtcdctlDoes(@TempDir Path directory) throws Exception {
    assumeTrue(EtcdProcess.isInstalled(), "etcd and etcdctl are not installed");
    try (EtcdProcess etcd = EtcdProcess.start(directory)) {
      assertThat(etcd.etcdctl("", List.of("put", "k1", "value")).code()).isZero();
      for (String check : List.of("perf", "datascale")) {
        for (String flag : List.of("--load=x", "--prefix=k")) {
          var arguments =
              List.of("check", check, flag, "--dial-timeout=60s", "--command-timeout=60s");
          var theirs = etcd.etcdctl("", arguments);
          var ours = etcd.kv("", arguments);
          assertThat(ours.code()).as(ours.err()).isEqualTo(theirs.code()).isNotZero();
          assertThat(ours.out()).isEqualTo(theirs.out());
          assertThat(ours.err()).containsAnyOf("load", "prefix");
        }
      }
    }
  }
}
