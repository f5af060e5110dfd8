/**
 * Describes how etcd runs on a {@link io.lodestone.restore.machine.Machine}. An {@link
 * io.lodestone.restore.machine.Installation} is plain data, which stays true while manifests are
 * moved. Start at {@code find.InstallationFinder}, which asks each {@code platform.Platform}.
 *
 * <p>Each platform has a package below this one: {@code systemd}, {@code kubeadm}, {@code docker},
 * {@code distribution}, {@code container} and {@code store}. They build on {@code os}, {@code
 * etcd}, {@code certificates}, {@code units} and {@code controlplane}. Above them, {@code find}
 * lists them all, {@code kept} knows the files that are backed up, and {@code repair} checks an
 * installed repair. {@code ssh} reaches other machines.
 */
@NullMarked
package io.lodestone.restore.machine;

import org.jspecify.annotations.NullMarked;
