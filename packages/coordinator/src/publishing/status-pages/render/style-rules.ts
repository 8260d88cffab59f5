/** The rules of every page's style sheet. Colours, the font and the radius come from variables, which own CSS may set. */

/** Each state's colour, and the outline that is cut out of its disc, so that none relies on colour or on a font. */
const TONES = {
  operational: ['ok', '23 53,32 44,43 55,68 30,77 39,43 73'],
  degraded: ['degraded', '44 22,56 22,56 57,44 57,44 66,56 66,56 78,44 78'],
  partial: ['partial', '50 20,61 22,71 29,78 39,80 50,78 61,71 71,61 78,50 80'],
  down: ['down', '27 35,35 27,50 42,65 27,73 35,58 50,73 65,65 73,50 58,35 73,27 65,42 50'],
  maintenance: ['maintenance', '44 22,55 22,55 48,74 60,68 69,44 54'],
  info: ['maintenance', '44 22,56 22,56 34,44 34,44 43,56 43,56 78,44 78'],
  unknown: [null, '25 44,75 44,75 56,25 56'],
} as const;

/** Below the note that the page is old, green would say that all is well now. */
const OUTDATED_GREEN =
  ',.outdated~section.now.s-operational,.outdated~:is(section,.colophon) :is(.state,.method).s-operational';

const TONE_RULES = Object.entries(TONES).map(([tone, [colour, outline]]) => {
  const points = outline.replaceAll(/\d+/g, '$&%');
  const [shape, text] = colour === null ? ['dim', 'dim'] : [colour, `on-${colour}`];
  const also = tone === 'unknown' ? OUTDATED_GREEN : '';
  return `.s-${tone}${also}{--tone:var(--${shape});--on-tone:var(--${text});--sign:polygon(evenodd,0 0,100% 0,100% 100%,0 100%,0 0,${points},${points.split(',')[0] ?? ''})}`;
});

const FRAME = `*{box-sizing:border-box}
:root{--pad:1.25rem}
body{margin:0;background:var(--bg);color:var(--fg);font:15px/1.5 var(--font);overflow-wrap:anywhere;-webkit-text-size-adjust:100%}
body>*{max-width:52rem;margin:0 auto;padding:0 1rem}
.narrow>*{max-width:36rem}
h1,h2,h3,p{margin:0}
h1{font-size:1.25rem;line-height:1.25;letter-spacing:-.02em}
h2,h3{font-size:1rem;font-weight:650}
.title{font-size:1.35rem;line-height:1.3;letter-spacing:-.015em}
b{font-weight:600}
ul,ol{list-style:none;margin:0;padding:0}
a{color:var(--link);text-decoration-color:color-mix(in srgb,currentcolor 35%,transparent);text-underline-offset:.2em}
a:hover{text-decoration:underline currentcolor!important}
:focus-visible{outline:2px solid var(--link);outline-offset:2px}
small{color:var(--dim);font-size:.85rem;font-weight:400;letter-spacing:0}
time{unicode-bidi:plaintext;white-space:nowrap}
summary{cursor:pointer}
header{display:flex;align-items:center;justify-content:space-between;gap:.5rem 1rem}
body>header{padding-block:2rem 1.5rem}
h1 a{display:flex;align-items:center;gap:.35rem .7rem;color:inherit;text-decoration:none}
h1 a:has(img){flex-wrap:wrap}
h1 img{display:block;max-width:min(16rem,50vw);object-fit:contain}
.initial{flex:none;display:grid;place-items:center;width:2.1rem;height:2.1rem;border-radius:calc(var(--radius)*.75);background:var(--accent);color:var(--letter);font-size:1rem;text-transform:uppercase}
.initial::before{content:attr(data-letter)}
body>header nav{flex:none;display:flex;align-items:center;gap:1.25rem}
body>header nav a{color:var(--dim);font-weight:550;text-decoration:none}
main section:not(.now){margin-top:2.25rem}
main header{flex-wrap:wrap}
section>header,section>h2,section>h3{margin-bottom:.7rem}
main header>a,.back a{font-weight:550;text-decoration:none}
main>header+section:not(.now){margin-top:1.5rem}
main>header+.card,.narrow .back,.remark,.pages{margin-top:1.25rem}
.back,.intro{margin-bottom:1rem}
.intro,.remark,.empty,.more,.pages{color:var(--dim)}
.pages{text-align:center}
.own{white-space:pre-line}
.card{border:1px solid var(--line);border-radius:var(--radius);background:var(--surface);box-shadow:0 1px 2px #0000000a}
.card+.card{margin-top:.75rem}
:is(.components,.incidents,.ongoing,.planned,.addresses)>li,.empty,.more{padding:.85rem var(--pad)}
:is(.components,.incidents,.ongoing,.planned,.addresses,.ways)>li+li,.more{border-top:1px solid var(--line)}
.draft,.outdated{margin-bottom:.75rem;padding:.7rem var(--pad);border:1.5px dashed var(--dim);border-radius:var(--radius);font-weight:600}
.colophon{display:flex;flex-wrap:wrap;justify-content:space-between;gap:.5rem 2rem;margin-top:2rem}
.operator{display:flex;flex-basis:100%;align-items:center;gap:.5em}
.operator img{max-width:8rem;border-radius:3px;background:#fff;object-fit:contain}
.colophon,footer{color:var(--dim);font-size:.85rem}
footer{padding-block:1rem 2.5rem}
footer>:first-child{padding-top:1rem;border-top:1px solid var(--line)}
.links{display:flex;flex-wrap:wrap;gap:.25rem 1.5rem;margin-bottom:.5rem}
.links a{color:inherit}`;

const HEADLINE = `.state,.method,.ongoing h3{display:flex;align-items:baseline;gap:.45em}
.state{color:var(--on-tone);font-size:.875rem;font-weight:600}
:where(.state,.method,.headline,.ongoing h3)::before{content:"";flex:none;width:1.1em;height:1.1em;translate:0 .18em;border-radius:50%;background:var(--tone);clip-path:var(--sign);forced-color-adjust:none;print-color-adjust:exact}
.now{overflow:hidden;border-color:color-mix(in srgb,var(--tone) 32%,var(--surface))}
.headline{position:relative;padding:1.25rem var(--pad);padding-inline-start:calc(var(--pad) + 2.6rem);background:color-mix(in srgb,var(--tone) 9%,var(--surface))}
.headline::before{position:absolute;inset-inline-start:var(--pad);width:1.8rem;height:1.8rem;translate:none}
.headline h2{color:var(--on-tone);font-size:1.35rem;font-weight:700;line-height:1.8rem;letter-spacing:-.015em}
.headline h2+p{margin-top:.2rem}
.headline :is(small,.edit){color:var(--fg)}
:is(.headline h2,.ongoing h3) a{color:inherit;text-decoration:none}
.ongoing h3{flex-wrap:wrap;position:relative;padding-inline-start:2.6rem}
.ongoing h3::before{position:absolute;inset-inline-start:.35rem}
.ongoing h3+p:not(.basis){padding-inline-start:2.6rem;color:var(--dim);font-size:.875rem}
.now>.steps{padding:1.25rem var(--pad) 0}
.ongoing .steps{padding-top:.6rem}
.steps>li{position:relative;padding-bottom:1rem;padding-inline-start:2.6rem}
.steps>li::before,.steps>li:not(:last-child)::after{content:"";position:absolute;background:var(--line)}
.steps>li::before{top:.4rem;inset-inline-start:.6rem;width:.6rem;height:.6rem;border-radius:50%;background:color-mix(in srgb,var(--dim) 55%,var(--surface))}
.steps>li:first-child::before{background:var(--tone,var(--dim))}
.steps>li:not(:last-child)::after{top:1.3rem;bottom:-.1rem;inset-inline-start:calc(.9rem - 1px);width:2px}
.steps>li:last-child{padding-bottom:.6rem}
.phase{margin-inline-end:.35rem}
.basis{padding-inline-start:2.6rem;color:var(--dim);font-size:.85rem}
.now>.basis{margin:.25rem var(--pad) 1rem}
.declared{display:inline-block;padding:0 .55rem;border:1px solid var(--line);border-radius:1rem;font-size:.8rem}
.edit,.repeats{color:var(--dim);font-size:.85rem}
.edit del{white-space:pre-line}
.note>*{margin:.15rem 0 .5rem}.note>:last-child{margin-bottom:0}
.note ul,.note ol{list-style:revert;padding-inline-start:1.5rem}
.note.note h3{display:block;margin-top:.9rem;padding:0;font-size:1em}
.note.note h3::before{content:none}
.note.note h3+p{padding:0;color:inherit;font-size:1em}
.note pre{white-space:pre-wrap}
.note blockquote{padding-inline-start:.75rem;border-inline-start:2px solid var(--line)}
.note table{border-collapse:collapse}.note td,.note th{padding:.2rem .5rem;border:1px solid var(--line);text-align:start}
.planned>li{display:flex;align-items:baseline;gap:.15rem 1rem}
.planned div{flex:1}
.planned small{display:block}
.planned li>:is(a,span){flex:none}
.planned li>a,.incidents p+p a{font-size:.875rem;font-weight:550;text-decoration:none}
.repeats p{display:grid;grid-template-columns:repeat(auto-fill,minmax(11rem,1fr));gap:.15rem 1rem}`;

const SERVICES = `.periods{display:flex;padding:3px;border-radius:calc(var(--radius)*.75);background:var(--none)}
.periods a{padding:.2rem .7rem;border-radius:calc(var(--radius)*.55);color:var(--fg);font-size:.85rem;text-decoration:none}
.periods [aria-current]{background:var(--surface);box-shadow:0 1px 2px #00000020;font-weight:600}
.components>li{container-type:inline-size}
.components>li>div{display:flex;align-items:baseline;gap:1.1rem}
.components p{flex:1;min-width:30%}
.components b{unicode-bidi:isolate}
.components p a{color:inherit}
.components small{margin-inline-start:.45rem}
.components .state{justify-content:flex-end;min-width:6.4rem;overflow-wrap:normal}
.uptime,.times{color:var(--dim);font-size:.875rem;font-variant-numeric:tabular-nums;white-space:nowrap}
.uptime b{font-weight:400}
.times svg{width:4rem;margin-inline-end:.4rem;vertical-align:-.15rem;fill:none;stroke:var(--dim);stroke-width:1.8;stroke-linecap:round;stroke-linejoin:round}
.shapes{position:absolute;width:0;height:0}
.shapes path,#bar,#bars{vector-effect:non-scaling-stroke}
.days-30{--bars:30}.days-90{--bars:90}.days-365{--bars:52}
svg[role=img]{display:block;width:100%;height:32px;margin-top:.15rem;color:var(--ok);--stroke:calc(37cqw/var(--bars));stroke-width:var(--stroke);stroke-linejoin:round;forced-color-adjust:none}
use{fill:currentcolor;stroke:currentcolor;transform-origin:0 27px}
.none{color:var(--none)}
.imported{color:color-mix(in srgb,var(--ok) 45%,var(--surface))}
.degraded,.partial,.down{stroke-width:calc(var(--stroke) + .4px)}
.degraded{color:var(--degraded);scale:1 1.14}.partial{color:var(--partial);scale:1 1.26}.down{color:var(--down);scale:1 1.38}
.imported.down{color:color-mix(in srgb,var(--down) 55%,var(--surface))}
.axis{display:flex;justify-content:space-between;margin-top:-.6rem;padding:0 var(--pad) .75rem;color:var(--dim);font-size:.78rem}
.axis span::first-letter{text-transform:uppercase}
.group>summary{display:flex;align-items:center;gap:.6rem;padding:.8rem var(--pad)}
.group>summary::-webkit-details-marker{display:none}
.group>summary::before{content:"";flex:none;width:.45rem;height:.45rem;margin:0 .15rem;border:solid var(--dim);border-width:0 2px 2px 0;rotate:-45deg}
[dir=rtl] .group>summary::before{rotate:135deg}
.group.group[open]>summary::before{rotate:45deg;translate:0 -2px}
.group h3{flex:1}
.group>summary>span{flex:none;max-width:50%}
.group[open]>summary{border-bottom:1px solid var(--line);border-radius:var(--radius) var(--radius) 0 0;background:color-mix(in srgb,var(--fg) 2.5%,var(--surface))}
.group[open]>summary>span{display:none}
.incidents>li{display:grid;grid-template-columns:minmax(7.5rem,auto) 1fr auto;align-items:baseline;gap:.1rem 1.25rem}
.incidents>li>time,.incidents p+p{color:var(--dim);font-size:.875rem;font-variant-numeric:tabular-nums}
.incidents time+p>a{color:inherit;font-weight:600;text-decoration:none}
.incidents time+p>small{display:block}
.incidents p+p{display:flex;flex-wrap:wrap;align-items:baseline;justify-content:flex-end;gap:0 .9rem}
.incidents p+p>span{min-width:3rem;text-align:end}`;

const FORMS = `.prose{padding:1.25rem var(--pad)}
.narrow .prose{padding-block:1.5rem}
.prose>*+*{margin-top:.75rem}
.addresses>li{display:flex;flex-wrap:wrap;align-items:center;justify-content:space-between;gap:.25rem 1rem}
.addresses img{display:block;max-width:100%}
.addresses code{color:var(--dim);user-select:all}
code,pre{font:.82rem/1.5 ui-monospace,monospace}
pre{overflow-x:auto;margin:0;padding:.75rem;border:1px solid var(--line);border-radius:calc(var(--radius)*.66);background:var(--bg)}
.ways>li{padding:1rem 0}.ways>li:last-child{padding-bottom:0}
form{display:flex;flex-wrap:wrap;gap:.5rem}
label{flex:100%;font-weight:600}input{flex:99 14rem;min-width:0}input+button{flex:1 11rem}
fieldset{flex:100%;min-width:0;margin:0 0 .5rem;padding:0;border:0}
legend{padding:0;font-weight:600}
fieldset label{display:flex;align-items:baseline;gap:.6rem;padding:.55rem 0;border-bottom:1px solid var(--line);font-weight:400}
fieldset input{flex:none;margin:0;accent-color:var(--link)}
fieldset label small{margin-inline-start:auto}
input,button,body>header nav .button{padding:.5rem .9rem;border:1px solid var(--dim);border-radius:calc(var(--radius)*.66);background:var(--surface);color:var(--fg);font:inherit}
input{font-size:1rem}
button,body>header nav .button{border-color:var(--fg);background:var(--fg);color:var(--bg);font-weight:600;cursor:pointer}
body>header nav .button{padding-block:.4rem;font-size:.9rem}`;

const ADAPTATIONS = `[dir=rtl] *{letter-spacing:0}
[dir=rtl] .components li>svg,[dir=rtl] .times svg{scale:-1 1}
@media (max-width:36rem){
:root{--pad:1rem}
body>*{padding-inline:.75rem}
body>header{padding-block:1.25rem 1rem}
body>header nav:has(.button) a:not(.button),.times svg{display:none}
h1{font-size:1.1rem}
.headline h2{font-size:1.2rem}
.components>li>div{gap:.65rem}
.components .state{min-width:auto}
.components p{min-width:22%}
.components>li>div:has(small){flex-wrap:wrap;row-gap:0}
.components>li>div:has(small)>p{display:contents}
.components>li>div:has(small)>p>b{flex:1 22%}
.components small{order:1;flex:100%;margin:0}
.uptime{font-size:0}.uptime b,.times{font-size:.82rem}
.planned>li{flex-wrap:wrap;justify-content:space-between}
.planned div{order:1;flex:100%}
.incidents>li{grid-template-columns:auto 1fr;column-gap:.5rem}
.incidents time+p{grid-area:1/1/auto/-1}
.incidents>li>time,.incidents p+p,.incidents p+p a{font-size:.82rem;column-gap:.65rem}
.incidents p+p>span{min-width:0}
}`;

export const RULES = `${[FRAME, ...TONE_RULES, HEADLINE, SERVICES, FORMS, ADAPTATIONS].join('\n')}\n`;
