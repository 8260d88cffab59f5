/** The coordinator's parts that a night's messages pass. A test replaces them by copies with a planted fault. */
export { prepareDraft } from '../../../packages/coordinator/src/notifying/delivery/enqueue.ts';
export { MemoryOutbox } from '../../../packages/coordinator/src/notifying/delivery/memory-outbox.ts';
export { OutboxSender } from '../../../packages/coordinator/src/notifying/delivery/outbox-sender.ts';
export { mergeHandover } from '../../../packages/coordinator/src/notifying/in-memory/hand-over.ts';
export { memoryDirectory } from '../../../packages/coordinator/src/notifying/in-memory/memory-directory.ts';
