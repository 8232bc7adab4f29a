package kontiki.node.setup.host.processes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterCgroupsTest {
  @Test
  void reportsControllersBoundToCgroupV1() {
    assertThat(ClusterCgroups.missingControllers("cpuset cpu io memory hugetlb pids rdma misc\n"))
        .isEmpty();
    assertThat(ClusterCgroups.missingControllers("hugetlb\n"))
        .containsExactly("cpu", "memory", "pids");
    assertThat(ClusterCgroups.missingControllers("\n")).containsExactly("cpu", "memory", "pids");
  }
}
