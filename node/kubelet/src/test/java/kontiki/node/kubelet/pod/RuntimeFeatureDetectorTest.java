package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.StatusResponse;
import kontiki.node.cri.pb.VersionResponse;
import kontiki.node.kubelet.plan.PodAdmissionChecks.NodeFeatures;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuntimeFeatureDetectorTest {
  @TempDir private Path root;

  private void write(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | true  | {"disableApparmor":false,"enableSelinux":true} | true  | true
          true  | true  | {"disableApparmor":true,"enableSelinux":false} | false | false
          true  | false | {"disableApparmor":false,"enableSelinux":true} | false | true
          false | true  | {"disableApparmor":false,"enableSelinux":true} | false | false
          true  | false | {}                                             | true  | true
          """)
  void securityModuleRequiresKernelAndRuntimeSupport(
      boolean kernel, boolean parser, String config, boolean appArmor, boolean seLinux)
      throws IOException {
    write("sys/module/apparmor/parameters/enabled", kernel ? "Y\n" : "N\n");
    if (kernel) {
      write("sys/fs/selinux/enforce", "1");
    }
    if (parser) {
      write("sbin/apparmor_parser", "");
    }
    RuntimeFeatureDetector features =
        new RuntimeFeatureDetector(new FakeRuntime(InstantSource.system()), root);
    assertThat(features.detect(StatusResponse.newBuilder().putInfo("config", config).build()))
        .isEqualTo(new NodeFeatures(appArmor, seLinux, false));
  }

  @ParameterizedTest
  @CsvSource({
    "containerd, 1.6.20~ds1, null, false",
    "containerd, 1.7.1, true, false",
    "containerd, 1.7.24~ds1, false, false",
    "containerd, 1.7.24~ds1, true, true",
    "containerd, v2.0.0, null, true",
    "containerd, dev, true, false",
    "cri-o, 1.33.0, null, true",
    "other, 9.0.0, true, false"
  })
  void detectsCdi(String name, String version, String enabled, boolean expected) {
    var runtime = VersionResponse.newBuilder().setRuntimeName(name).setRuntimeVersion(version);
    var status = StatusResponse.newBuilder().putInfo("config", "{\"enableCDI\":" + enabled + "}");
    assertThat(RuntimeFeatureDetector.supportsCdi(runtime.build(), status.build()))
        .isEqualTo(expected);
  }
}
