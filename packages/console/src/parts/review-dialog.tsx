/** Shows what the server says a change would take away, and asks. */
import { useSyncExternalStore } from 'react';
import { reviewQuestion } from '../api/review-question.ts';
import { Dialog } from './dialog.tsx';

export function ReviewDialog() {
  const asked = useSyncExternalStore(reviewQuestion.subscribe, reviewQuestion.get);
  if (asked === null) return null;
  const { review, answer } = asked;
  return (
    <Dialog
      key={review.question + review.consequences.join()}
      className="review-dialog"
      role="alertdialog"
      title={review.question}
      onClose={() => answer(false)}
    >
      <ul>
        {review.consequences.map((sentence) => (
          <li key={sentence}>
            <bdi>{sentence}</bdi>
          </li>
        ))}
      </ul>
      <div className="actions">
        <button type="button" onClick={() => answer(false)}>
          Cancel
        </button>
        <button type="button" className="danger" onClick={() => answer(true)}>
          {review.action}
        </button>
      </div>
    </Dialog>
  );
}
