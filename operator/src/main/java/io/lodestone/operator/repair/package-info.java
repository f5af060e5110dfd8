/**
 * The init container that repairs a StatefulSet's members. {@link
 * io.lodestone.operator.repair.RepairContainer} builds it, and {@link
 * io.lodestone.operator.repair.RepairUpdater} keeps its copy of etcd's settings up to date.
 */
@NullMarked
package io.lodestone.operator.repair;

import org.jspecify.annotations.NullMarked;
