package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.Qos;
import kontiki.node.kubelet.settings.CgroupSettings.Driver;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CgroupLayoutTest {
  @ParameterizedTest
  @CsvSource({
    "/, CGROUPFS, /kubepods/burstable/pod1-2",
    "/a-b/, CGROUPFS, /a-b/kubepods/burstable/pod1-2",
    "/, SYSTEMD, /kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod1_2.slice",
    "/a-b, SYSTEMD,"
        + " /a_b.slice/a_b-kubepods.slice/a_b-kubepods-burstable.slice/a_b-kubepods-burstable-pod1_2.slice",
    "/a.slice/a-b.slice, SYSTEMD,"
        + " /a.slice/a-b.slice/a-b-kubepods.slice/a-b-kubepods-burstable.slice/a-b-kubepods-burstable-pod1_2.slice"
  })
  void namesAPodsCgroupAsKubernetesDoes(String root, Driver driver, String expected) {
    assertThat(new CgroupLayout(root, driver).pod(Qos.BURSTABLE, "1-2")).isEqualTo(expected);
  }
}
