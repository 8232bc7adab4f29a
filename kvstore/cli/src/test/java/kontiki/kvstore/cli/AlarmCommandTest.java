package kontiki.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the effect and the output of {@code kv alarm disarm} with those of etcdctl. */
class AlarmCommandTest {
  private static final List<String> LIST = List.of("alarm", "list");

  @Test
  void disarmEndsTheAlarm(@TempDir Path directory) throws IOException {
    assumeTrue(EtcdProcess.isInstalled(), "etcd and etcdctl are not installed");
    try (EtcdProcess etcd = EtcdProcess.start(directory, "--quota-backend-bytes=1")) {
      for (String format : List.of("simple", "json")) {
        List<String> disarm = List.of("alarm", "disarm", "-w", format);
        exceedQuota(etcd);
        String expected = etcd.etcdctl("", disarm).out();

        exceedQuota(etcd);
        assertThat(etcd.kv("", disarm)).isEqualTo(new EtcdProcess.Result(expected, "", 0));
        assertThat(etcd.etcdctl("", LIST).out()).isEmpty();
      }
    }
  }

  private static void exceedQuota(EtcdProcess etcd) {
    assertThat(etcd.kv("", List.of("put", "a", "b")).err()).contains("database space exceeded");
    assertThat(etcd.kv("", LIST).out()).contains("NOSPACE");
  }
}
