package kontiki.pki.ca.internal.x509;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import kontiki.pki.ca.PkiException;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;

/**
 * The key usages and extended key usages of a certificate.
 *
 * @param bits the {@link KeyUsage} bits; 0 omits the extension
 * @param purposes the extended key usages; empty omits the extension
 */
public record KeyUsages(int bits, List<KeyPurposeId> purposes) {
  /** Keyed by the Kubernetes usage names (certificates.k8s.io/v1, KeyUsage). */
  private static final Map<String, Integer> BITS =
      Map.ofEntries(
          Map.entry("signing", KeyUsage.digitalSignature),
          Map.entry("digital signature", KeyUsage.digitalSignature),
          Map.entry("content commitment", KeyUsage.nonRepudiation),
          Map.entry("key encipherment", KeyUsage.keyEncipherment),
          Map.entry("key agreement", KeyUsage.keyAgreement),
          Map.entry("data encipherment", KeyUsage.dataEncipherment),
          Map.entry("cert sign", KeyUsage.keyCertSign),
          Map.entry("crl sign", KeyUsage.cRLSign),
          Map.entry("encipher only", KeyUsage.encipherOnly),
          Map.entry("decipher only", KeyUsage.decipherOnly));

  private static final Map<String, KeyPurposeId> PURPOSES =
      Map.ofEntries(
          Map.entry("any", KeyPurposeId.anyExtendedKeyUsage),
          Map.entry("server auth", KeyPurposeId.id_kp_serverAuth),
          Map.entry("client auth", KeyPurposeId.id_kp_clientAuth),
          Map.entry("code signing", KeyPurposeId.id_kp_codeSigning),
          Map.entry("email protection", KeyPurposeId.id_kp_emailProtection),
          Map.entry("s/mime", KeyPurposeId.id_kp_emailProtection),
          Map.entry("ipsec end system", KeyPurposeId.id_kp_ipsecEndSystem),
          Map.entry("ipsec tunnel", KeyPurposeId.id_kp_ipsecTunnel),
          Map.entry("ipsec user", KeyPurposeId.id_kp_ipsecUser),
          Map.entry("timestamping", KeyPurposeId.id_kp_timeStamping),
          Map.entry("ocsp signing", KeyPurposeId.id_kp_OCSPSigning));

  /**
   * Parses Kubernetes usage names.
   *
   * @throws PkiException if a name is unknown
   */
  public static KeyUsages of(Collection<String> names) {
    int bits = 0;
    List<KeyPurposeId> purposes = new ArrayList<>();
    for (String name : names) {
      if (BITS.containsKey(name)) {
        bits |= BITS.get(name);
      } else if (PURPOSES.containsKey(name)) {
        purposes.add(PURPOSES.get(name));
      } else {
        throw new PkiException("unknown key usage \"" + name + "\"");
      }
    }
    return new KeyUsages(bits, purposes);
  }

  public ExtendedKeyUsage extended() {
    return new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new));
  }
}
