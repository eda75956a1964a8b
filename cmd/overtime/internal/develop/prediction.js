var v="overtime.dev.prediction",p={server:"#fff",predicted:"#6f6",interpolated:"#6bf",correction:"#f55"},S=`<style>
  details { position: fixed; z-index: 2147483646; bottom: 0; right: 0; padding: 2px 6px; color: #fff;
    background: #000c; font: 11px monospace; text-align: left }
  details:not([open]) { opacity: 0.5 }
  summary { cursor: pointer }
  canvas { display: block }
  pre { margin: 4px 0; font: inherit }
</style>
<details>
  <summary tabindex="-1">prediction</summary>
</details>
<section>
  <canvas width="240" height="240"></canvas>
  <span style="color: ${p.server}">○ server</span> <span style="color: ${p.predicted}">● predicted</span><br>
  <span style="color: ${p.interpolated}">● interpolated</span>
  <span style="color: ${p.correction}">— correction</span>
  <pre></pre>
  <label><input type="checkbox" tabindex="-1"> turn prediction off</label>
</section>`;function h(){return globalThis[Symbol.for("overtime.prediction")]?.deref()}var y=class{constructor(r){this.pen=r;this.bounds=[]}draw({elements:r,recent:o,now:s}){let{pen:n}=this,a=this.fit(r.map(e=>e.drawn),s),d=(e,t,c)=>{n.fillStyle=n.strokeStyle=t,n.beginPath(),n.arc(...a(e),c?3:5,0,2*Math.PI),c?n.fill():n.stroke()},l=(e,t,c,f)=>{Object.assign(n,{strokeStyle:c,globalAlpha:f}),n.beginPath(),n.moveTo(...a(e)),n.lineTo(...a(t)),n.stroke(),n.globalAlpha=1};n.clearRect(0,0,240,240);for(let{drawn:e,server:t,predicted:c}of r)t&&l(t,e,p.server,.3),t&&d(t,p.server,!1),d(e,c?p.predicted:p.interpolated,!0);for(let e of o)l(e.from,e.to,p.correction,Math.max(0,1-(s-e.at)/1500))}fit(r,o){let[s,n]=[r.map(i=>i[0]),r.map(i=>i[1]??0)];this.bounds=this.bounds.filter(i=>o-i.at<1e4&&i.at!==o),this.bounds.push({at:o,box:[u(s),u(n),u(s.map(i=>-i)),u(n.map(i=>-i))]});let a=i=>u(this.bounds.map(b=>b.box[i])),[d,l,e,t]=[a(0),a(1),-a(2),-a(3)],c=216/(Math.max(e-d,t-l)||1),[f,x]=[(d+e)/2,(l+t)/2];return([i=0,b=0])=>[240/2+(i-f)*c,240/2+(b-x)*c]}};function u(m){return m.reduce((r,o)=>Math.min(r,o),1/0)}var g=class{constructor(){this.history=[]}text(r,o){let s=r.sizes();this.history=this.history.filter(e=>e.ahead===r&&o-e.at<=1e4),this.history.push({at:o,ahead:r,totals:s.map(e=>e.total)});let n=this.history[0],a=(e,...t)=>e.padEnd(18)+t.map(c=>c.padStart(9)).join(""),d=s.map((e,t)=>{let c=(e.total-(n.totals[t]??0))*6e4/(o-n.at||1);return a(e.others?`${e.list} of others`:e.list,c.toFixed(1),e.largest.toFixed(2))});return[`${r.inspect().aheadMs.toFixed(0)} ms ahead of the newest state`,a("corrections","a minute","largest"),...d].join(`
`)}};function k(){let m=document.createElement("overtime-prediction"),r=m.attachShadow({mode:"open"});r.innerHTML=S;let o=r.querySelector("details"),s=r.querySelector("section");s.remove();let n=s.querySelector("input"),a=new y(s.querySelector("canvas").getContext("2d")),d=new g;o.open=sessionStorage.getItem(v)==="true",o.onmousedown=t=>t.preventDefault(),o.ontoggle=()=>{sessionStorage.setItem(v,String(o.open)),o.open?o.append(s):s.remove()},n.onchange=()=>{n.blur();let t=h();t&&(t.off=n.checked)};let l=0,e=()=>{let t=o.open?h():void 0;t&&a.draw(t.inspect()),l=t?requestAnimationFrame(e):0};setInterval(()=>{let t=h();t&&(m.isConnected||document.documentElement.append(m),n.checked=t.off,o.open&&(s.querySelector("pre").textContent=d.text(t,performance.now()),l===0&&e()))},500)}k();
