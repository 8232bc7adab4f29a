package kontiki.orchestrator.apiserver.storage;

/**
 * The datastore holds a cluster written by kube-apiserver. The two servers use the same keys for
 * custom resources but not for built-in kinds, so the garbage collector would miss the owners of
 * custom resources and delete them.
 */
public final class KubeApiserverDataException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  private static final String KUBE_APISERVER_KEY = "/registry/namespaces/default";
  private static final String KONTIKI_KEY = "/registry/core/namespaces/default";

  private KubeApiserverDataException() {
    super(
        "the datastore holds a kube-apiserver cluster (it has the key "
            + KUBE_APISERVER_KEY
            + "). Kontiki uses different keys, and its controllers would delete objects there."
            + " Nothing was changed. Point --etcd-servers at an empty datastore, or use 'kontiki"
            + " migrate'");
  }

  /** Throws if kube-apiserver has used the datastore and Kontiki never has. */
  public static void check(Storage storage) {
    if (has(storage, KUBE_APISERVER_KEY) && !has(storage, KONTIKI_KEY)) {
      throw new KubeApiserverDataException();
    }
  }

  private static boolean has(Storage storage, String key) {
    return storage.get(key).entry() != null;
  }
}
