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
import kontiki.node.kubelet.plan.StatusFacts.Waiting;
import kontiki.orchestrator.api.quota.Amounts;
import org.junit.jupiter.api.Test;

class PodAdmissionTest {
  private static final PodAdmission.Abilities NONE =
      new PodAdmission.Abilities(false, false, false);
  private static final PodAdmission.Abilities ALL = new PodAdmission.Abilities(true, true, true);

  @Test
  void onlySafeSysctlsAreTaken() {
    assertThat(refusal(new PodSecurityContextBuilder(), NONE)).isEmpty();
    PodSecurityContextBuilder context =
        new PodSecurityContextBuilder()
            .addNewSysctl("net/ipv4/ip_local_port_range", "1024 65535")
            .addNewSysctl("kernel.shm_rmid_forced", "1");
    assertThat(refusal(context, NONE)).isEmpty();
    assertThat(refusal(context.addNewSysctl("kernel.msgmax", "65536"), ALL))
        .contains(
            new Waiting("SysctlForbidden", "forbidden sysctl: \"kernel.msgmax\" not allowlisted"));
  }

  @Test
  void aPodDoesNotRunWithoutTheDevicesItClaims() {
    PodSpec claiming = new PodSpecBuilder().addNewResourceClaim("gpu", "mine", null).build();
    assertThat(PodAdmission.refusal(claiming, ALL))
        .get()
        .extracting(Waiting::reason)
        .isEqualTo("DynamicResourcesNotSupported");
  }

  @Test
  void aProfileNeedsAKernelThatEnforcesIt() {
    PodSecurityContextBuilder context =
        new PodSecurityContextBuilder()
            .withNewAppArmorProfile()
            .withType("RuntimeDefault")
            .endAppArmorProfile();
    assertThat(refusal(context, ALL)).isEmpty();
    assertThat(refusal(context, NONE)).get().extracting(Waiting::reason).isEqualTo("AppArmor");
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
    assertThat(PodAdmission.refusal(unconfined, NONE)).as("its own profile counts").isEmpty();
  }

  @Test
  void anAppArmorAnnotationConfinesAContainerAndNeverFreesOne() {
    Pod annotated = annotated("localhost/strict", new PodSecurityContext());
    assertThat(PodAdmission.refusal(annotated, ALL)).isEmpty();
    assertThat(PodAdmission.refusal(annotated, NONE))
        .get()
        .extracting(Waiting::reason)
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
    return PodAdmission.appArmorProfile(
        pod.getSpec(),
        PodAdmission.withAppArmorAnnotation(pod, pod.getSpec().getContainers().getFirst()));
  }

  @Test
  void groupsOfTheImageAreLeftOutOrThePodIsRefused() {
    PodSecurityContextBuilder context =
        new PodSecurityContextBuilder().withSupplementalGroupsPolicy("Strict");
    assertThat(refusal(context, ALL)).isEmpty();
    assertThat(refusal(context, NONE))
        .get()
        .extracting(Waiting::reason)
        .isEqualTo("SupplementalGroupsPolicyNotSupported");
  }

  @Test
  void aPodFindsRoomOrIsToldWhatIsMissing() {
    Amounts node = PodNeeds.amounts(Map.of("cpu", new Quantity("2"), "pods", new Quantity("2")));
    PodNeeds one = needs("1500m", "");
    assertThat(PodAdmission.noRoom(one, List.of(), node)).isEmpty();
    assertThat(PodAdmission.noRoom(needs("500m", ""), List.of(one), node)).isEmpty();
    assertThat(PodAdmission.noRoom(needs("501m", ""), List.of(one), node))
        .contains(
            new Waiting(
                "OutOfcpu",
                "Node didn't have enough resource: cpu, requested: 501m, used: 1500m, capacity:"
                    + " 2"));
    PodNeeds none = needs("0", "");
    assertThat(PodAdmission.noRoom(none, List.of(none, none), node))
        .get()
        .extracting(Waiting::reason)
        .isEqualTo("OutOfpods");
  }

  @Test
  void aPortOfTheNodeIsGivenOnce() {
    Amounts node = PodNeeds.amounts(Map.of());
    List<PodNeeds> others = List.of(needs("0", "10.0.0.1"));
    assertThat(PodAdmission.noRoom(needs("0", "10.0.0.2"), others, node)).isEmpty();
    for (String address : List.of("10.0.0.1", "0.0.0.0")) {
      assertThat(PodAdmission.noRoom(needs("0", address), others, node))
          .get()
          .extracting(Waiting::reason)
          .isEqualTo("NodePorts");
    }
  }

  /** Returns the requests of a pod with host port 80 on this address; empty means no hostIP. */
  private static PodNeeds needs(String cpu, String address) {
    return PodNeeds.of(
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

  private static Optional<Waiting> refusal(
      PodSecurityContextBuilder context, PodAdmission.Abilities node) {
    return PodAdmission.refusal(spec(context.build()), node);
  }

  private static PodSpec spec(PodSecurityContext context) {
    return new PodSpecBuilder()
        .addToContainers(new ContainerBuilder().withName("c").withImage("i").build())
        .withSecurityContext(context)
        .build();
  }
}
