/** The controller of {@code EtcdBackup}. The backups run in the operator's own process. */
package io.lodestone.operator.backup;
