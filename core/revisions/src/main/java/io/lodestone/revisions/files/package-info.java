/**
 * Files and directories that are complete or absent after a crash ({@link
 * io.lodestone.revisions.files.DurableFiles}), also where a directory exists before it is filled
 * ({@link io.lodestone.revisions.files.InPlaceDirectory}), and temporary data: downloads, backlogs,
 * restored drills ({@link io.lodestone.revisions.files.ScratchDirectory}). Large files go through
 * {@link io.lodestone.revisions.files.BulkFiles}, which keeps them from stalling etcd; {@link
 * io.lodestone.revisions.files.BulkWork} says when.
 */
package io.lodestone.revisions.files;
