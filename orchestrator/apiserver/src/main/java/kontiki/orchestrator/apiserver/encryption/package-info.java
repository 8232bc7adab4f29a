/**
 * Encryption at rest. {@link kontiki.orchestrator.apiserver.encryption.EncryptionSettings} defines
 * which values are encrypted and how, and {@link
 * kontiki.orchestrator.apiserver.encryption.EncryptedStorage} encrypts them before they reach the
 * datastore.
 */
package kontiki.orchestrator.apiserver.encryption;
