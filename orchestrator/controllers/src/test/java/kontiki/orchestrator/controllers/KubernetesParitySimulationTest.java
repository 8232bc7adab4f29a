package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceCondition;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Events, labels and conditions that clients can see, as kube-controller-manager writes them. */
class KubernetesParitySimulationTest {
  private static final String WORKLOAD =
      "'selector':{'matchLabels':{'app':'a'}},'template':{'metadata':{'labels':{'app':'a'}},'spec':{'containers':[{'name':'c','image':'one'}]}}";

  private final ControllerSimulation sim = new ControllerSimulation(11);

  @BeforeEach
  void addNode() {
    sim.addNode("n1");
    sim.settle(() -> true);
  }

  @Test
  void nodeGetsTtlAnnotationAndLifecycleEvents() {
    Resource<Node> nodes = sim.client.resource(Node.class);
    nodes.create(ControllerSimulation.read(Node.class, "{'metadata':{'name':'n2'}}"));
    sim.settle(() -> true);
    assertThat(nodes.get("n2").getMetadata().getAnnotations())
        .containsEntry("node.alpha.kubernetes.io/ttl", "0");

    nodes.delete("n2", DeleteOptions.DEFAULT);
    sim.settle(() -> true);
    assertThat(sim.events)
        .containsOnlyOnce(
            "RegisteredNode: Node n2 event: Registered Node n2 in Controller",
            "RemovingNode: Node n2 event: Removing Node n2 from Controller");
  }

  @Test
  void headlessServiceWithoutPortsListsItsPods() {
    sim.create(
        Pod.class,
        "{'metadata':{'name':'p','labels':{'app':'a'}},'spec':{'containers':[{'name':'c'}]}}");
    sim.create(
        Service.class,
        "{'metadata':{'name':'s'},'spec':{'clusterIP':'None','selector':{'app':'a'}}}");
    sim.settle(() -> Pods.isReady(sim.pods().get("p")));

    assertThat(sim.in(Endpoints.class).get("s").getSubsets())
        .singleElement()
        .satisfies(subset -> {
          assertThat(subset.getAddresses()).hasSize(1);
          assertThat(subset.getPorts()).isEmpty();
        });
  }

  @Test
  void sliceThatAFinalizerKeepsDoesNotStopUpdates() {
    sim.create(
        Pod.class,
        "{'metadata':{'name':'p','labels':{'app':'a'}},'spec':{'containers':[{'name':'c'}]}}");
    sim.create(
        Service.class,
        "{'metadata':{'name':'s'},'spec':{'ports':[{'port':80}],'selector':{'app':'a'}}}");
    sim.settle(() -> Pods.isReady(sim.pods().get("p")));
    Resource<EndpointSlice> slices = sim.in(EndpointSlice.class);
    String held = slices.listAll(ListOptions.ALL).items().getFirst().getMetadata().getName();
    slices.mergePatch(held, Map.of("metadata", Map.of("finalizers", List.of("a.io/hold"))));
    slices.delete(held, DeleteOptions.DEFAULT);
    sim.settle(() -> true);

    assertThat(slices.listAll(ListOptions.ALL).items())
        .filteredOn(slice -> !slice.isMarkedForDeletion())
        .singleElement()
        .satisfies(slice -> assertThat(slice.getEndpoints()).hasSize(1));
  }

  @Test
  void terminatingNamespaceHasAllConditions() {
    sim.create(ConfigMap.class, "{'metadata':{'name':'held','finalizers':['a.io/hold']}}");
    Resource<Namespace> namespaces = sim.client.resource(Namespace.class);
    namespaces.delete("default", DeleteOptions.DEFAULT);
    sim.settle(() -> true);

    assertThat(namespaces.get("default").getStatus().getConditions())
        .extracting(NamespaceCondition::getMessage)
        .contains(
            "All resources successfully discovered",
            "All legacy kube types successfully parsed",
            "Some resources are remaining: configmaps. has 1 resource instances");
  }

  @Test
  void delayedPvcNamesThePodThatWaitsForIt() {
    sim.client
        .resource(StorageClass.class)
        .create(
            ControllerSimulation.read(
                StorageClass.class,
                "{'metadata':{'name':'late'},'provisioner':'a.io/b','volumeBindingMode':'WaitForFirstConsumer'}"));
    sim.create(
        Pod.class,
        "{'metadata':{'name':'p'},'spec':{'containers':[{'name':'c'}],'volumes':[{'name':'v','persistentVolumeClaim':{'claimName':'data'}}]}}");
    sim.create(
        PersistentVolumeClaim.class,
        "{'metadata':{'name':'data'},'spec':{'storageClassName':'late','resources':{'requests':{'storage':'1Gi'}}}}");
    sim.settle(() -> true);

    assertThat(sim.events).contains("WaitForPodScheduled: waiting for pod p to be scheduled");
  }

  @Test
  void reservedVolumeMustHaveTheAttributesClassOfItsPvc() {
    String spec = "'accessModes':['ReadWriteOnce'],'storageClassName':''";
    Resource<PersistentVolume> volumes = sim.client.resource(PersistentVolume.class);
    volumes.create(
        ControllerSimulation.read(
            PersistentVolume.class,
            "{'metadata':{'name':'v'},'spec':{%s,'capacity':{'storage':'1Gi'},'claimRef':{'namespace':'default','name':'data'}}}"
                .formatted(spec)));
    sim.create(
        PersistentVolumeClaim.class,
        "{'metadata':{'name':'data'},'spec':{%s,'volumeAttributesClassName':'fast','resources':{'requests':{'storage':'1Gi'}}}}"
            .formatted(spec));
    sim.settle(() -> true);
    assertThat(volumes.get("v").getStatus().getPhase()).isEqualTo("Available");

    volumes.mergePatch("v", Map.of("spec", Map.of("volumeAttributesClassName", "fast")));
    sim.settle(() -> volumes.get("v").getStatus().getPhase().equals("Bound"));
  }

  @Test
  void takenPodNameDoesNotStopTheRestOfItsBatch() {
    sim.create(Pod.class, "{'metadata':{'name':'db-1'},'spec':{'containers':[{'name':'c'}]}}");
    sim.create(
        StatefulSet.class,
        "{'metadata':{'name':'db'},'spec':{%s,'podManagementPolicy':'Parallel'}}"
            .formatted(WORKLOAD));
    sim.settle(() -> sim.activePods().size() == 2);

    sim.in(StatefulSet.class).mergePatch("db", Map.of("spec", Map.of("replicas", 4)));
    sim.settle(() -> sim.activePods().size() > 2);
    assertThat(sim.activePods())
        .map(pod -> pod.getMetadata().getName())
        .containsExactlyInAnyOrder("db-0", "db-1", "db-2");
  }

  @Test
  void orphanIsKeptAlthoughItsOtherOwnerIsGone() {
    Resource<ConfigMap> maps = sim.in(ConfigMap.class);
    String owner = "{'apiVersion':'v1','kind':'ConfigMap','name':'%s','uid':'%s'}";
    sim.create(ConfigMap.class, "{'metadata':{'name':'root','finalizers':['orphan']}}");
    String root = owner.formatted("root", maps.get("root").getMetadata().getUid());
    sim.create(
        ConfigMap.class, "{'metadata':{'name':'item','ownerReferences':[%s]}}".formatted(root));
    sim.settle(() -> true);

    maps.delete("root", DeleteOptions.DEFAULT);
    ConfigMap item = maps.get("item");
    item.getMetadata()
        .getOwnerReferences()
        .add(ControllerSimulation.read(OwnerReference.class, owner.formatted("gone", "gone")));
    maps.update(item);
    sim.settle(() -> maps.find("root").isEmpty());
    assertThat(maps.get("item").getMetadata().getOwnerReferences()).isEmpty();
  }

  @Test
  void podsThatAreBeingOrphanedStayAvailable() {
    sim.create(Deployment.class, "{'metadata':{'name':'web'},'spec':{%s}}".formatted(WORKLOAD));
    sim.settle(() -> sim.activePods().stream().anyMatch(Pods::isReady));
    Pod pod = sim.activePods().getFirst();
    String set = Owners.controllerOf(pod).orElseThrow().getName();

    // The garbage collector has orphaned the pod, but cannot remove its finalizer yet.
    sim.in(ReplicaSet.class).delete(set, DeleteOptions.DEFAULT.propagating("Orphan"));
    pod.getMetadata().setOwnerReferences(List.of());
    sim.pods().update(pod);
    sim.forbid(path -> path.endsWith("/replicasets/" + set));
    sim.settle(() -> true);

    assertThat(sim.in(Deployment.class).get("web").getStatus().getAvailableReplicas()).isOne();
  }

  @Test
  void changeOfRetentionPolicyIsRecordedAsPodUpdate() {
    sim.create(
        StatefulSet.class,
        "{'metadata':{'name':'db'},'spec':{%s,'volumeClaimTemplates':[{'metadata':{'name':'v'},'spec':{'resources':{'requests':{'storage':'1Gi'}}}}]}}"
            .formatted(WORKLOAD));
    sim.settle(() -> sim.activePods().size() == 1);
    String updated = "SuccessfulUpdate: Update Pod db-0 in StatefulSet db successful";
    assertThat(sim.events).doesNotContain(updated);

    sim.in(StatefulSet.class)
        .mergePatch(
            "db",
            Map.of(
                "spec",
                Map.of("persistentVolumeClaimRetentionPolicy", Map.of("whenDeleted", "Delete"))));
    sim.settle(() -> true);
    assertThat(sim.events).contains(updated);
  }

  @Test
  void daemonSetKeepsItsHistoryWhileItsPodsAreRefused() {
    Resource<ControllerRevision> revisions = sim.in(ControllerRevision.class);
    sim.rejectPods(true);
    sim.create(
        DaemonSet.class,
        "{'metadata':{'name':'d'},'spec':{%s,'revisionHistoryLimit':0}}".formatted(WORKLOAD));
    sim.settle(() -> true);
    DaemonSet set = sim.in(DaemonSet.class).get("d");
    set.getSpec().getTemplate().getSpec().getContainers().getFirst().setImage("two");
    sim.in(DaemonSet.class).update(set);
    sim.settle(() -> true);
    assertThat(revisions.listAll(ListOptions.ALL).items()).hasSize(2);

    sim.rejectPods(false);
    sim.settle(() -> revisions.listAll(ListOptions.ALL).items().size() == 1);
  }

  @Test
  void daemonPodHasTemplateGenerationAndRevisionsInUseCountTowardTheLimit() {
    sim.create(
        DaemonSet.class,
        "{'metadata':{'name':'d','annotations':{'deprecated.daemonset.template.generation':'4'}},'spec':{%s,'revisionHistoryLimit':1,'updateStrategy':{'type':'OnDelete'}}}"
            .formatted(WORKLOAD));
    sim.settle(() -> sim.activePods().size() == 1);
    assertThat(sim.activePods().getFirst().getMetadata().getLabels())
        .containsEntry("pod-template-generation", "4");

    for (String image : List.of("two", "three")) {
      DaemonSet set = sim.in(DaemonSet.class).get("d");
      set.getSpec().getTemplate().getSpec().getContainers().getFirst().setImage(image);
      sim.in(DaemonSet.class).update(set);
      sim.settle(() -> true);
    }
    assertThat(sim.in(ControllerRevision.class).listAll(ListOptions.ALL).items())
        .extracting(ControllerRevision::getRevision)
        .containsExactlyInAnyOrder(1L, 3L);
  }
}
