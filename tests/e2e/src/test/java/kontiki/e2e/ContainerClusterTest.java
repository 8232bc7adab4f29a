package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.ContainerGuest;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Packages;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the cluster image with Podman and with Docker, in a guest with cgroup v2. */
@Tag("long")
@Timeout(value = 90, unit = TimeUnit.MINUTES)
class ContainerClusterTest {
  private static final int WAIT_SECONDS = 600;
  private static final String OBJECTS =
      """
      kontiki ctl apply -f - <<'YAML'
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: app, labels: {app: app}}
      spec:
        terminationGracePeriodSeconds: 1
        containers:
        - name: app
          image: app:1
          resources: {limits: {memory: 64Mi}}
          volumeMounts: [{name: data, mountPath: /data}]
        volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: app}
      spec: {type: NodePort, selector: {app: app}, ports: [{port: 8080, nodePort: 30080}]}
      ---
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata: {name: app}
      spec:
        ingressClassName: kontiki
        rules:
        - http:
            paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 8080}}}}]
      YAML
      """;
  private static final String HOST_STATE =
      """
      docker ps --all --quiet
      docker volume ls --quiet
      ip -br link | cut -d ' ' -f 1
      ip netns list
      ss -Hltn
      cat ~/.kube/*
      find /sys/fs/cgroup /run /var/lib -ignore_readdir_race -maxdepth 4 -name '*kontiki*'
      awk '/kontiki|merged/' /proc/mounts
      ps -eo comm | awk '/java|shim|tini|busybox|pause/'
      """;

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  private ContainerGuest guest;

  @Test
  void podman() throws IOException {
    run("podman");
  }

  @Test
  void docker() throws IOException {
    run("docker");
  }

  private void run(String program) throws IOException {
    guest = new ContainerGuest(testbed, program);
    guest.host.install(Packages.debian());
    guest.shell("kontiki up --container").fails(program + " load -i");
    guest.shell("docker load -i " + guest.archive("kontiki")).succeeds();
    guest.shell("mkdir ~/.kube; echo '{apiVersion: v1, kind: Config}' >~/.kube/config").succeeds();
    String before = guest.shell(HOST_STATE).output();
    runByHand("localhost/kontiki:" + ContainerGuest.version());
    startAndServe(program);
    compose();
    restart();

    testbed.step("down leaves nothing behind");
    guest.shell("kontiki down --container --dry-run").succeeds("Delete the volume kontiki");
    guest.shell("kontiki down --container").fails("and images +[0-9.]+ [MG]iB\\nLast backup: none");
    guest.shell("kontiki down --yes --container --cluster-name typo").fails("has the default");
    guest
        .shell("kontiki down --yes --container --grace-period 0")
        .succeeds("The cluster is removed");
    Poll.within(60, () -> assertThat(guest.shell(HOST_STATE).output()).isEqualTo(before));
    guest.shell("kontiki down --yes --container").succeeds("nothing to do");
  }

  private void runByHand(String image) throws IOException {
    testbed.step("a wrong 'run' says what to change");
    guest.shell("docker run --rm " + image).fails("add --privileged");
    guest
        .shell("docker run --rm --privileged --cgroupns host " + image)
        .fails("--cgroupns private");

    testbed.step("one 'run' gives a Ready node");
    guest.shell("docker network create own").succeeds();
    guest
        .shell(
            "docker run -d --name kontiki --privileged --network own -v own:/var/lib/kontiki "
                + image)
        .succeeds();
    guest
        .shell(
            "docker exec kontiki run-cluster --wait || docker logs kontiki; docker exec kontiki"
                + " kontiki ctl get nodes")
        .succeeds("^kn1 +Ready");

    testbed.step("the README's quick start");
    String inContainer =
        QuickStartTest.offlineStart()
            .replaceAll("(sudo )?\\./kontiki", "docker exec kontiki kontiki")
            .replace("curl ", "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' kontiki) curl ");
    guest.shell(inContainer).succeeds("You've hit web-");

    testbed.step("a pod resolves and reaches another container");
    guest.shell("docker run -d --name other --stop-timeout 0 --network own app:1").succeeds();
    guest
        .shell("docker exec kontiki kontiki ctl exec deployment/web -- wget -qO- http://other:8080")
        .succeeds("local image");

    testbed.step("nothing else may use or delete that cluster");
    guest
        .shell("docker run --rm --privileged -v own:/var/lib/kontiki " + image)
        .fails("another container uses the volume");
    guest
        .shell("docker run --rm --privileged --network host " + image)
        .fails("remove --network host");
    guest.shell("kontiki down --yes --container").fails("did not create the container kontiki");
    guest
        .shell(
            "docker kill kontiki other; docker rm -f kontiki other; docker volume rm own; docker"
                + " network rm own")
        .succeeds();
  }

  private void startAndServe(String program) {
    testbed.step("up --container, first with a wrong flag");
    guest.shell("kontiki up --container --kubelet-arg wrong=1").fails("the container exited");
    guest
        .shell("kontiki up --container --isolated --gateway --publish 30080")
        .succeeds("The context " + program + "-kontiki ");

    testbed.step("a local image serves through the gateway and a NodePort, on loopback only");
    guest.shell("kontiki image load --container absent:1").fails("no such image");
    guest.shell("kontiki image load --container app:1").succeeds("Loaded docker.io/library/app:1");
    guest.shell(OBJECTS).succeeds();
    awaitPage(9080);
    awaitPage(30080);
    guest.host.curl("http://" + guest.host.address() + ":9080").fails("connect");
    inPod("cat /sys/fs/cgroup/memory.max").succeeds("^" + (64 << 20) + "$");
    inPod("sh -c 'echo kept >/data/file'").succeeds();
    guest
        .shell(
            "docker exec kontiki cat /var/lib/kontiki/pki/apiserver/ca.crt | docker exec -i kontiki"
                + " kontiki registry set --registry-ca registry.example=-")
        .succeeds();
    guest.shell("kontiki status --container --nodes -o json").succeeds("kn1/gateway");
  }

  private void compose() {
    testbed.step("compose copies a bind mount, because the node lacks the host's files");
    guest
        .shell(
            """
            mkdir -p /root/shop && cd /root/shop
            echo from the host >note
            echo 'services: {web: {image: "app:1", stop_grace_period: 1s, volumes: ["./note:/note:ro"]}}' >compose.yaml
            kontiki compose up --wait
            kontiki ctl exec -n shop job/web -- /busybox cat /note
            """)
        .succeeds("^from the host$");
  }

  private void restart() {
    testbed.step("a killed container starts again with its data");
    guest.shell("docker kill kontiki; docker wait kontiki; docker start kontiki").succeeds();
    guest.shell("kontiki up --container").succeeds("already running");
    awaitPage(30080);

    testbed.step("a new container keeps the data and the published ports");
    guest.shell("kontiki down --container --keep-data").succeeds("The cluster is stopped");
    guest.shell("docker inspect -f '{{.State.ExitCode}}' kontiki").succeeds("^0$");
    guest.shell("kontiki image ls --container").fails("no running container");
    guest.shell("kontiki up --container").succeeds();
    awaitPage(30080);
    inPod("cat /data/file").succeeds("^kept$");
  }

  private Result inPod(String command) {
    return guest.shell("kontiki ctl exec app -- /busybox " + command);
  }

  private void awaitPage(int port) {
    Poll.within(
        WAIT_SECONDS, () -> guest.host.curl("http://127.0.0.1:" + port).succeeds("local image"));
  }
}
