/**
 * A chart as it is on the screen -> PNG. It is painted shape by shape: the usual way, an SVG loaded as an image,
 * needs `data:` images and inline styles, which the console's CSP forbids.
 */

const SCALE = 2;
const MARGIN = 20;
const TITLE_HEIGHT = 36;

type Pen = CanvasRenderingContext2D;

export function imageOf(chart: HTMLElement, title: string): Promise<Blob> {
  const box = chart.getBoundingClientRect();
  const canvas = document.createElement('canvas');
  canvas.width = (box.width + 2 * MARGIN) * SCALE;
  canvas.height = (box.height + 2 * MARGIN + TITLE_HEIGHT) * SCALE;
  const pen = canvas.getContext('2d');
  if (pen === null) throw new Error('This browser can’t draw images.');
  const { backgroundColor, color, fontFamily } = getComputedStyle(
    chart.closest('.section') ?? document.body,
  );
  pen.fillStyle = backgroundColor;
  pen.fillRect(0, 0, canvas.width, canvas.height);
  pen.scale(SCALE, SCALE);
  pen.textBaseline = 'middle';
  pen.fillStyle = color;
  pen.font = `600 14px ${fontFamily}`;
  pen.fillText(title, MARGIN, MARGIN + 8, box.width);
  pen.translate(MARGIN - box.x, MARGIN + TITLE_HEIGHT - box.y);
  paint(pen, chart);
  return new Promise((resolve, reject) => {
    canvas.toBlob((blob) =>
      blob === null ? reject(new Error('The chart is too large for an image.')) : resolve(blob),
    );
  });
}

/** Elements that are invisible or follow the pointer. */
const SKIPPED = 'defs, title, input, .spoken, .u-value, .u-series:first-child';

function paint(pen: Pen, element: Element): void {
  const style = getComputedStyle(element);
  if (element.matches(SKIPPED) || style.display === 'none') return;
  const { x, y, width, height } = element.getBoundingClientRect();
  pen.save();
  pen.globalAlpha *= Number(style.opacity);
  if (element instanceof HTMLCanvasElement) pen.drawImage(element, x, y, width, height);
  else if (element instanceof SVGGeometryElement) paintShape(pen, element, style);
  else if (element instanceof HTMLElement) {
    pen.fillStyle = element.matches('.u-marker') ? style.borderTopColor : style.backgroundColor;
    pen.fillRect(x, y, width, height);
  }
  for (const child of element.childNodes) {
    if (child instanceof Element) paint(pen, child);
    else if (child instanceof Text) paintText(pen, child, style);
  }
  pen.restore();
}

function paintText(pen: Pen, text: Text, style: CSSStyleDeclaration): void {
  const range = document.createRange();
  range.selectNode(text);
  const { x, y, width, height } = range.getBoundingClientRect();
  pen.font = `${style.fontWeight} ${style.fontSize} ${style.fontFamily}`;
  pen.fillStyle = text.parentNode instanceof SVGElement ? style.fill : style.color;
  pen.fillText(text.data, x, y + height / 2, width);
}

function paintShape(pen: Pen, shape: SVGGeometryElement, style: CSSStyleDeclaration): void {
  const outline = new Path2D(shape.getAttribute('d') ?? '');
  const { x, y, width, height } = shape.getBBox();
  if (shape instanceof SVGRectElement) outline.rect(x, y, width, height);
  if (shape instanceof SVGCircleElement) outline.roundRect(x, y, width, height, width / 2);
  const path = new Path2D();
  path.addPath(outline, shape.getScreenCTM() ?? undefined);
  const alpha = pen.globalAlpha;
  if (style.fill !== 'none') {
    // A pattern becomes grey.
    pen.fillStyle = style.fill.startsWith('url') ? '#8884' : style.fill;
    pen.globalAlpha = alpha * Number(style.fillOpacity);
    pen.fill(path);
  }
  if (style.stroke === 'none') return;
  pen.strokeStyle = style.stroke;
  pen.globalAlpha = alpha * Number(style.strokeOpacity);
  pen.lineWidth = Number.parseFloat(style.strokeWidth);
  pen.setLineDash(style.strokeDasharray.match(/[\d.]+/g)?.map(Number) ?? []);
  pen.stroke(path);
}
