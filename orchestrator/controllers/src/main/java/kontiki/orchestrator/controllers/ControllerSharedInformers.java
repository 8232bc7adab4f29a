package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.ClusterTrustBundle;
import io.fabric8.kubernetes.api.model.certificates.v1.PodCertificateRequest;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.IPAddress;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttributesClass;
import java.util.List;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.orchestrator.objects.device.ResourceClaims;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.VolumeAttachments;

/** The shared informers used by all controllers in a process, one per kind. */
public final class ControllerSharedInformers {
  /** Index of VolumeAttachments and PVCs by PV name. */
  public static final String VOLUME = "volume";

  /** Index of the PVCs that name no PV, by storage class. */
  public static final String UNBOUND_CLASS = "unbound-class";

  /** Index of CSI PVs by their unique name in node status, which has the driver and the handle. */
  public static final String CSI_VOLUME = "csi-volume";

  /** Index of pods by the keys of their ResourceClaims. */
  public static final String RESOURCE_CLAIM = "resource-claim";

  /** Index of ResourceClaims by the UIDs for which they are reserved. */
  public static final String CONSUMER = "consumer";

  public final Informer<Pod> pods;
  public final Informer<Node> nodes;
  public final Informer<Namespace> namespaces;
  public final Informer<Service> services;
  public final Informer<ServiceAccount> serviceAccounts;
  public final Informer<Secret> tokenSecrets;
  public final Informer<Secret> bootstrapTokens;
  public final Informer<ConfigMap> configMaps;
  public final Informer<Endpoints> endpoints;
  public final Informer<EndpointSlice> endpointSlices;
  public final Informer<ReplicaSet> replicaSets;
  public final Informer<Deployment> deployments;
  public final Informer<DaemonSet> daemonSets;
  public final Informer<StatefulSet> statefulSets;
  public final Informer<ReplicationController> replicationControllers;
  public final Informer<Job> jobs;
  public final Informer<CronJob> cronJobs;
  public final Informer<HorizontalPodAutoscaler> autoscalers;
  public final Informer<PodDisruptionBudget> disruptionBudgets;
  public final Informer<ControllerRevision> controllerRevisions;
  public final Informer<Lease> leases;
  public final Informer<ResourceQuota> resourceQuotas;
  public final Informer<PersistentVolumeClaim> volumeClaims;
  public final Informer<PersistentVolume> volumes;
  public final Informer<StorageClass> storageClasses;
  public final Informer<VolumeAttachment> volumeAttachments;
  public final Informer<CSIDriver> csiDrivers;
  public final Informer<VolumeAttributesClass> volumeAttributesClasses;
  public final Informer<CertificateSigningRequest> signingRequests;
  public final Informer<ClusterRole> clusterRoles;
  public final Informer<ServiceCIDR> serviceCidrs;
  public final Informer<IPAddress> ipAddresses;

  /** The controllers do not wait for it to sync, because its API can be disabled. */
  public final Informer<ResourceClaim> resourceClaims;

  /** The controllers do not wait for these two either: older API servers do not serve them. */
  public final Informer<PodCertificateRequest> podCertificateRequests;

  public final Informer<ClusterTrustBundle> trustBundles;

  private final InformerSet all;

  public ControllerSharedInformers(InformerSet all) {
    this.all = all;
    nodes = all.add(Node.class);
    pods =
        all.add(Pod.class)
            .index(Indexes.NODE, Indexes::nodeName)
            .index(Indexes.CLAIM, Claims::keysOf)
            .index(RESOURCE_CLAIM, ResourceClaims::keysOf);
    namespaces = all.add(Namespace.class);
    services = all.add(Service.class);
    serviceAccounts = all.add(ServiceAccount.class);
    tokenSecrets =
        all.add(Secret.class, ListOptions.fields("type=kubernetes.io/service-account-token"));
    bootstrapTokens = all.add(Secret.class, ListOptions.fields("type=" + BootstrapToken.TYPE));
    configMaps = all.add(ConfigMap.class);
    endpoints = all.add(Endpoints.class);
    endpointSlices = all.add(EndpointSlice.class);
    replicaSets = all.add(ReplicaSet.class);
    deployments = all.add(Deployment.class);
    daemonSets = all.add(DaemonSet.class);
    statefulSets = all.add(StatefulSet.class);
    replicationControllers = all.add(ReplicationController.class);
    jobs = all.add(Job.class);
    cronJobs = all.add(CronJob.class);
    autoscalers = all.add(HorizontalPodAutoscaler.class);
    disruptionBudgets = all.add(PodDisruptionBudget.class);
    controllerRevisions = all.add(ControllerRevision.class);
    leases = all.add(Lease.class);
    resourceQuotas = all.add(ResourceQuota.class);
    volumeClaims =
        all.add(PersistentVolumeClaim.class)
            .index(
                VOLUME,
                claim ->
                    Claims.volumeName(claim).isEmpty()
                        ? List.of()
                        : List.of(Claims.volumeName(claim)))
            .index(
                UNBOUND_CLASS,
                claim ->
                    Claims.volumeName(claim).isEmpty()
                        ? List.of(Claims.storageClass(claim))
                        : List.of());
    volumes =
        all.add(PersistentVolume.class)
            .index(Indexes.CLAIM, Indexes::claim)
            .index(CSI_VOLUME, ControllerSharedInformers::csiVolume);
    storageClasses = all.add(StorageClass.class);
    volumeAttachments =
        all.add(VolumeAttachment.class)
            .index(Indexes.NODE, attachment -> List.of(attachment.getSpec().getNodeName()))
            .index(VOLUME, ControllerSharedInformers::volume);
    csiDrivers = all.add(CSIDriver.class);
    volumeAttributesClasses = all.add(VolumeAttributesClass.class);
    signingRequests = all.add(CertificateSigningRequest.class);
    podCertificateRequests = all.addLate(PodCertificateRequest.class, _ -> {});
    trustBundles = all.addLate(ClusterTrustBundle.class, _ -> {});
    clusterRoles = all.add(ClusterRole.class);
    serviceCidrs = all.add(ServiceCIDR.class);
    ipAddresses = all.add(IPAddress.class);
    resourceClaims =
        all.addLate(
            ResourceClaim.class,
            informer ->
                informer
                    .index(Indexes.OWNER, Indexes::ownerUids)
                    .index(
                        CONSUMER,
                        claim ->
                            ResourceClaims.consumers(claim).stream()
                                .map(ResourceClaimConsumerReference::getUid)
                                .toList()));
  }

  private static List<String> volume(VolumeAttachment attachment) {
    String name = attachment.getSpec().getSource().getPersistentVolumeName();
    return name == null ? List.of() : List.of(name);
  }

  private static List<String> csiVolume(PersistentVolume volume) {
    var csi = volume.getSpec().getCsi();
    return csi == null
        ? List.of()
        : List.of(VolumeAttachments.uniqueVolumeName(csi.getDriver(), csi.getVolumeHandle()));
  }

  /** Returns all informers, so that the caller can start, sync and close them. */
  public InformerSet informers() {
    return all;
  }
}
