package kontiki.orchestrator.compose.run;

import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.translate.AnonymousVolumes;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;

/** Deletes a project's objects. The namespace stays, because it may hold other objects. */
public record ProjectRemover(
    ProjectClient client, InstantSource clock, Duration timeout, PrintWriter out) {
  /** The kinds that must exist for as long as the pods run. */
  static final List<ObjectKind> POD_DEPENDENCIES =
      List.of(ObjectKind.SECRET, ObjectKind.CONFIG_MAP, ObjectKind.NETWORK_POLICY);

  /** Returns the services that have objects in the cluster. */
  public Set<String> services() {
    return services(client);
  }

  static Set<String> services(ProjectClient client) {
    return Stream.of(ProjectClient.WORKLOADS, POD_DEPENDENCIES, List.of(ObjectKind.SERVICE))
        .flatMap(kinds -> client.list(kinds).stream())
        .map(ProjectObject::service)
        .filter(service -> !service.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the services in the cluster that the files do not have, under any profile. */
  public Set<String> orphans(ComposeProject project) {
    Set<String> orphans = services();
    project
        .allServices()
        .entries()
        .keySet()
        .forEach(name -> orphans.remove(ObjectNames.dnsLabel(name)));
    return orphans;
  }

  /** Deletes the orphans or warns of them, except for one-off containers that still run. */
  public void handleOrphans(ComposeProject project, boolean remove, Consumer<String> warnings)
      throws InterruptedException {
    Set<String> orphans = orphans(project);
    client.list(ObjectKind.JOB).stream()
        .filter(job -> job.isOneOff() && !ServiceStatus.isFinished(job))
        .forEach(job -> orphans.remove(job.name()));
    if (remove) {
      checkVolumesAreMoved(orphans);
      removeServices(orphans);
    } else if (!orphans.isEmpty()) {
      warnings.accept(
          "these services are no longer in the files: %s; delete them with --remove-orphans"
              .formatted(String.join(", ", orphans)));
    }
  }

  /** Fails if stopping these services would delete an anonymous volume that is still in a pod. */
  public void checkVolumesAreMoved(Collection<String> services) throws InterruptedException {
    PrintWriter quiet = new PrintWriter(Writer.nullWriter());
    new UnmovedVolumes(new ImageChecker(client, clock, timeout, quiet, out::println))
        .check(services);
  }

  /** Deletes services, but not their volumes, and waits until their pods have stopped. */
  public void removeServices(Set<String> services) throws InterruptedException {
    Predicate<ProjectObject> selected = object -> services.contains(object.service());
    client.list(ProjectClient.WORKLOADS).stream().filter(selected).forEach(this::delete);
    client.list(ObjectKind.SERVICE).stream().filter(selected).forEach(this::delete);
    awaitDeletion(ObjectKind.POD, selected);
    client.list(POD_DEPENDENCIES).stream().filter(selected).forEach(this::delete);
  }

  /** Deletes the pods that an interrupted pull has left. */
  public void removeImageChecks() {
    ImageChecker.listPods(client).forEach(client::delete);
  }

  /** Leaves out the PVCs of bind mounts, which must last as long as the files on the node. */
  public List<String> volumes() {
    return client.list(ObjectKind.PVC).stream()
        .filter(pvc -> pvc.text("metadata", "annotations", BackupCoverage.HOST_PATH).isEmpty())
        .map(ProjectObject::name)
        .toList();
  }

  /** Deletes the anonymous volumes of services that have been deleted. */
  public void removeAnonymousVolumes(Set<String> services) throws InterruptedException {
    removeVolumes(
        client.list(ObjectKind.PVC).stream()
            .filter(pvc ->
                services.contains(pvc.text("metadata", "labels", AnonymousVolumes.SERVICE_LABEL)))
            .map(ProjectObject::name)
            .collect(Collectors.toSet()));
  }

  /** Deletes PVCs, except those that a remaining service mounts. */
  public void removeVolumes(Set<String> names) throws InterruptedException {
    Set<String> mounted =
        client.list(ProjectClient.WORKLOADS).stream()
            .flatMap(workload -> workload.objects("spec", "template", "spec", "volumes").stream())
            .map(volume ->
                Objects.toString(volume.stringAt("persistentVolumeClaim", "claimName"), ""))
            .collect(Collectors.toSet());
    Predicate<ProjectObject> selected =
        pvc -> names.contains(pvc.name()) && !mounted.contains(pvc.name());
    client.list(ObjectKind.PVC).stream().filter(selected).forEach(this::delete);
    awaitDeletion(ObjectKind.PVC, selected);
  }

  private void delete(ProjectObject object) {
    client.delete(object);
    out.println(object.id() + " deleted");
  }

  void awaitDeletion(ObjectKind kind, Predicate<ProjectObject> selected)
      throws InterruptedException {
    var poller = new Poller(clock, timeout, ProjectClient.POLL_INTERVAL);
    for (boolean first = true; ; first = false) {
      String left =
          client.list(kind).stream()
              .filter(selected)
              .map(ProjectObject::id)
              .collect(Collectors.joining(", "));
      if (left.isEmpty()) {
        return;
      }
      if (poller.isExpired()) {
        throw new ComposeException(
            "still terminating after --wait-timeout: "
                + left
                + "; see 'kontiki ctl problems', then run this command again");
      }
      if (first) {
        out.println("Waiting for the deletion of " + left);
      }
      poller.pause();
    }
  }
}
