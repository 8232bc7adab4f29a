package kontiki.node.kubelet.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.AppArmorProfile;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.kubelet.plan.PodStatusInputs.StatusReason;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodAdmissionChecksTest {
  private static final PodAdmissionChecks.NodeFeatures NONE =
      new PodAdmissionChecks.NodeFeatures(false, false, false);
  private static final PodAdmissionChecks.NodeFeatures ALL =
      new PodAdmissionChecks.NodeFeatures(true, true, true);

  @Test
  void admitsOnlySafeSysctls() {
    assertThat(refusal(new PodSecurityContextBuilder(), NONE)).isEmpty();
    PodSecurityContextBuilder context =
        new PodSecurityContextBuilder()
            .addNewSysctl("net/ipv4/ip_local_port_range", "1024 65535")
            .addNewSysctl("kernel.shm_rmid_forced", "1");
    assertThat(refusal(context, NONE)).isEmpty();
    assertThat(refusal(context.addNewSysctl("kernel.msgmax", "65536"), ALL))
        .contains(
            new StatusReason(
                "SysctlForbidden", "forbidden sysctl: \"kernel.msgmax\" not allowlisted"));
  }

  @ParameterizedTest
  @CsvSource({
    "net.ipv4.ip_forward, true",
    "net.ipv4.conf.all.src_valid_mark, true",
    "net.ipv6.conf.all.disable_ipv6, true",
    "net.ipv4.tcp_max_tw_buckets, false",
    "kernel.msgmax, false"
  })
  void composePodsMaySetMoreSysctls(String name, boolean allowed) {
    PodSpec spec = spec(new PodSecurityContextBuilder().addNewSysctl(name, "1").build());
    var allowlist = KubeletSettings.DEFAULT.pods().sysctls();
    Map<String, String> labels = Map.of(ComposeMetadata.PROJECT, "shop");
    assertThat(PodAdmissionChecks.checkSysctls(pod(spec, labels), allowlist).isEmpty())
        .isEqualTo(allowed);
    assertThat(PodAdmissionChecks.checkSysctls(pod(spec, Map.of()), allowlist)).isPresent();
    spec.setHostNetwork(true);
    assertThat(PodAdmissionChecks.checkSysctls(pod(spec, labels), allowlist)).isPresent();
  }

  private static Pod pod(PodSpec spec, Map<String, String> labels) {
    return new PodBuilder()
        .withNewMetadata()
        .withLabels(labels)
        .endMetadata()
        .withSpec(spec)
        .build();
  }

  @Test
  void appArmorProfileRequiresKernelSupport() {
    PodSecurityContextBuilder context =
        new PodSecurityContextBuilder()
            .withNewAppArmorProfile()
            .withType("RuntimeDefault")
            .endAppArmorProfile();
    assertThat(refusal(context, ALL)).isEmpty();
    assertThat(refusal(context, NONE)).get().extracting(StatusReason::reason).isEqualTo("AppArmor");
    PodSpec unconfined =
        new PodSpecBuilder(spec(context.build()))
            .editFirstContainer()
            .withNewSecurityContext()
            .withNewAppArmorProfile()
            .withType("Unconfined")
            .endAppArmorProfile()
            .endSecurityContext()
            .endContainer()
            .build();
    assertThat(PodAdmissionChecks.check(unconfined, NONE))
        .as("the container's own profile takes precedence")
        .isEmpty();
  }

  @Test
  void appArmorAnnotationConfinesButNeverUnconfines() {
    Pod annotated = annotated("localhost/strict", new PodSecurityContext());
    assertThat(PodAdmissionChecks.check(annotated, ALL)).isEmpty();
    assertThat(PodAdmissionChecks.check(annotated, NONE))
        .get()
        .extracting(StatusReason::reason)
        .isEqualTo("AppArmor");
    assertThat(profile(annotated)).isEqualTo(new AppArmorProfile("strict", "Localhost"));

    AppArmorProfile field = new AppArmorProfile("field", "Localhost");
    PodSecurityContext confined =
        new PodSecurityContextBuilder().withAppArmorProfile(field).build();
    assertThat(profile(annotated("runtime/default", confined))).isEqualTo(field);
    assertThat(profile(annotated("unconfined", new PodSecurityContext()))).isNull();
  }

  private static Pod annotated(String value, PodSecurityContext context) {
    return new PodBuilder()
        .withNewMetadata()
        .addToAnnotations("container.apparmor.security.beta.kubernetes.io/c", value)
        .endMetadata()
        .withSpec(spec(context))
        .build();
  }

  private static AppArmorProfile profile(Pod pod) {
    return PodAdmissionChecks.appArmorProfile(
        pod.getSpec(),
        PodAdmissionChecks.withAppArmorAnnotation(pod, pod.getSpec().getContainers().getFirst()));
  }

  @Test
  void strictSupplementalGroupsRequiresRuntimeSupport() {
    PodSecurityContextBuilder context =
        new PodSecurityContextBuilder().withSupplementalGroupsPolicy("Strict");
    assertThat(refusal(context, ALL)).isEmpty();
    assertThat(refusal(context, NONE))
        .get()
        .extracting(StatusReason::reason)
        .isEqualTo("SupplementalGroupsPolicyNotSupported");
  }

  @Test
  void rejectionNamesInsufficientResource() {
    Amounts node =
        PodResourceRequests.amounts(Map.of("cpu", new Quantity("2"), "pods", new Quantity("2")));
    PodResourceRequests one = needs("1500m", "");
    assertThat(PodAdmissionChecks.checkResources(one, List.of(), node)).isEmpty();
    assertThat(PodAdmissionChecks.checkResources(needs("500m", ""), List.of(one), node)).isEmpty();
    assertThat(PodAdmissionChecks.checkResources(needs("501m", ""), List.of(one), node))
        .contains(
            new StatusReason(
                "OutOfcpu",
                "Node didn't have enough resource: cpu, requested: 501, used: 1500, capacity:"
                    + " 2000"));
    PodResourceRequests none = needs("0", "");
    assertThat(PodAdmissionChecks.checkResources(none, List.of(none, none), node))
        .get()
        .extracting(StatusReason::reason)
        .isEqualTo("OutOfpods");
  }

  @Test
  void rejectsHostPortConflict() {
    Amounts node = PodResourceRequests.amounts(Map.of());
    List<PodResourceRequests> others = List.of(needs("0", "10.0.0.1"));
    assertThat(PodAdmissionChecks.checkResources(needs("0", "10.0.0.2"), others, node)).isEmpty();
    for (String address : List.of("10.0.0.1", "0.0.0.0")) {
      assertThat(PodAdmissionChecks.checkResources(needs("0", address), others, node))
          .get()
          .extracting(StatusReason::reason)
          .isEqualTo("NodePorts");
    }
  }

  /** Returns the requests of a pod with host port 80 on this address; empty means no hostIP. */
  private static PodResourceRequests needs(String cpu, String address) {
    return PodResourceRequests.of(
        new PodSpecBuilder()
            .addNewContainer()
            .withName("c")
            .withNewResources()
            .addToRequests("cpu", new Quantity(cpu))
            .endResources()
            .addNewPort()
            .withHostIP(address)
            .withHostPort(address.isEmpty() ? null : 80)
            .endPort()
            .endContainer()
            .build());
  }

  private static Optional<StatusReason> refusal(
      PodSecurityContextBuilder context, PodAdmissionChecks.NodeFeatures node) {
    PodSpec spec = spec(context.build());
    return PodAdmissionChecks.check(spec, node)
        .or(() ->
            PodAdmissionChecks.checkSysctls(
                pod(spec, Map.of()), KubeletSettings.DEFAULT.pods().sysctls()));
  }

  private static PodSpec spec(PodSecurityContext context) {
    return new PodSpecBuilder()
        .addToContainers(new ContainerBuilder().withName("c").withImage("i").build())
        .withSecurityContext(context)
        .build();
  }
}
