package kontiki.pki.ca;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * @deprecated use {@link CaConsumers}
 */
@Deprecated
public interface Followers extends CaConsumers {
  Duration SETTLING = RELOAD_DELAY;
  Followers OF_FILES = FILE_READERS::await;

  @Override
  void await(PkiDirectory directory, CertificateSet set, Consumer<String> progress)
      throws IOException, InterruptedException;

  default SortedMap<String, CertificateEnds> ends(PkiDirectory directory) throws IOException {
    return Collections.emptySortedMap();
  }

  @Override
  default SortedMap<String, CertificateExpiries> expiries(PkiDirectory directory)
      throws IOException {
    SortedMap<String, CertificateExpiries> expiries = new TreeMap<>();
    ends(directory).forEach((host, ends) -> expiries.put(host, ends.toExpiries()));
    return expiries;
  }
}
